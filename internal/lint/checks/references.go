package checks

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// objectsFit reports the objects that do not work together with the others of their API server.
func objectsFit(ctx context.Context, c *lint.Cluster) error {
	servers := map[*lint.APIServer]*crosscheck.Cluster{}
	for _, at := range c.APIServers {
		servers[at] = crosscheck.New(crossInput(c, at))
		for _, o := range at.Objects {
			if !o.Rendered && isAppliedAsWritten(c, o) {
				reportProven(o, servers[at].Check(o.Unstructured))
			}
		}
	}

	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		if r := e.Release; !e.UsesGuessedValues() {
			faults := r.Check.CrossCheck(ctx, r.Tools, *r.Rendered, servers[c.APIServerOfRelease(e)])
			for _, f := range slices.DeleteFunc(faults, func(f finding.Fault) bool {
				return isReported(e, f) || dependsOnUnknownValues(r, f)
			}) {
				e.AddRendered(atNamespaceField(e, f))
			}
		}
	})
}

// atNamespaceField moves the finding of a missing namespace to the field that sends the whole release there.
func atNamespaceField(e *lint.Entry, f finding.Fault) finding.Fault {
	namespace := e.Release.Key.Namespace
	if f.Code != finding.NamespaceMissing || cmp.Or(f.Object.Namespace, namespace) != namespace {
		return f
	}
	for _, field := range []values.Path{
		{"spec", "targetNamespace"}, {"spec", "destination", "namespace"}, {"spec", "template", "spec", "destination", "namespace"},
	} {
		if values.StringAt(e.Object.Object, field...) != "" {
			return f.At(values.Origin{Field: field.String()})
		}
	}
	return f
}

func reportProven(o lint.Object, problems []crosscheck.Problem) {
	for _, p := range problems {
		if !p.Unproven {
			o.Report(chartcheck.AsWarning(p))
		}
	}
}

// isAppliedAsWritten is false for a file that may be a patch, or that its kustomization leaves out.
func isAppliedAsWritten(c *lint.Cluster, o lint.Object) bool {
	d := o.Entry.Document
	if o.Entry.HasError() {
		return false
	}
	return o.Owner != nil || d.Built != nil || (!convention.IsPatch(d.File) && !c.IsInKustomizationFolder(d))
}

// isReported reports whether the check of the resource has found the same, as that of the operator's kinds does.
func isReported(e *lint.Entry, f finding.Fault) bool {
	return slices.ContainsFunc(e.Findings, func(old lint.Finding) bool {
		sameValue := old.OriginalFault().Field == f.Field && f.Field != e.Release.Check.Fields.Spec
		return old.Code == f.Code && (old.Object == f.Object || sameValue)
	})
}

// dependsOnUnknownValues reports whether values that are not known may remove a finding that no written value causes.
func dependsOnUnknownValues(r *lint.Release, f finding.Fault) bool {
	return len(r.DecisiveSources) > 0 && f.Code != finding.NamespaceMissing &&
		(f.Field == r.Check.Fields.Spec || f.Code == finding.QuotaViolated)
}

// crossInput returns what an API server gets.
func crossInput(c *lint.Cluster, at *lint.APIServer) crosscheck.Input {
	index := c.ProviderIndex(at)
	input := crosscheck.Input{
		Table:         index.Table,
		Index:         index.Index,
		Gaps:          index.Gaps,
		Complete:      true,
		MadeElsewhere: c.Layout.Terraformed.Has,
	}
	input.OnHiddenByGap = func(p crosscheck.Problem) {
		if !p.Unproven {
			c.RecordGapAssumption(p.Gap, p.Needed())
		}
	}
	// A cluster without a resource of Flux or Argo CD is only what one Application applies.
	input.Whole = c.Name != "" && slices.ContainsFunc(at.Objects, func(o lint.Object) bool {
		return tools.IsGitOpsResource(o.Unstructured)
	})
	for _, o := range at.Objects {
		namespaced, known := c.Namespaced(o.Unstructured, at)
		namespaced = (namespaced && known) || tools.IsGitOpsResource(o.Unstructured)
		one := crosscheck.Object{
			Unstructured:     o.Unstructured,
			Namespace:        o.AppliedNamespace(),
			Group:            groupOf(o.Entry),
			Scope:            scopeOf(o.Entry),
			Namespaced:       o.Owner != nil && !o.Entry.UsesGuessedValues() && namespaced,
			NamespaceAssumed: namespaceAssumed(o),
		}
		if created := tools.ForOwner(o.Owner).Destination().Created; created != nil {
			one.Creates = created.GetName()
		}

		input.Objects = append(input.Objects, one)
	}

	return input
}

// namespaceAssumed is true for a manifest without a namespace or an applier, and for what a root
// chart puts into the namespace that is named after its folder because none is declared.
func namespaceAssumed(o lint.Object) bool {
	e := o.Entry
	if !o.Rendered {
		return o.Owner == nil && o.GetNamespace() == ""
	}
	isRoot := e.Document.ChartFolder != "" && e.Parent == nil
	return isRoot && gitops.InstallNamespace(e.Object) == "" && o.AppliedNamespace() == e.Release.Key.Namespace
}

// groupOf is equal for the entries of one applier, or else of one build or folder. What a release
// renders belongs with its resource.
func groupOf(e *lint.Entry) string {
	by := e.Applier()
	d := e.Document
	switch {
	case e.Release != nil && e.Release.Applier == chartcheck.ArgoCD:
		return object.RefOf(e.Installer()).String()
	case by != nil:
		return object.RefOf(by).String()
	case d.Built != nil && len(d.Built.Inputs) > 0:
		return path.Dir(d.Built.Inputs[0])
	}
	return path.Dir(d.File)
}

// scopeOf is empty for what the repository applies to the cluster. Other files belong together only within their group.
func scopeOf(e *lint.Entry) string {
	if e.Cluster != "" || e.Applier() != nil || (e.Release != nil && e.Release.Applier == chartcheck.ArgoCD) {
		return ""
	}
	return groupOf(e)
}
