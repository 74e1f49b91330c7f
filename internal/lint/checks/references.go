package checks

import (
	"cmp"
	"context"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// objectsFit reports the objects that do not work together with the others of their API server.
func objectsFit(ctx context.Context, c *lint.Cluster) error {
	table, sites := c.References(), map[*lint.Site]*crosscheck.Cluster{}
	for _, at := range c.Sites {
		sites[at] = crosscheck.New(crossInput(c, at, table))
		for _, o := range at.Objects {
			if o.Rendered {
				continue
			}
			if problems := sites[at].Check(o.Unstructured); len(problems) > 0 && isAppliedAsWritten(c, o) {
				reportMisfits(o, problems)
			}
		}
	}
	return c.EachRendered(ctx, func(e *lint.Entry) {
		if r := e.Release; !e.Guessed() && !transformedLater(r) {
			faults := r.Check.CrossCheck(ctx, r.Tools, *r.Rendered, sites[c.SiteOfRelease(e)])
			e.AddRendered(slices.DeleteFunc(faults, func(f finding.Fault) bool { return isReported(e, f) || dependsOnUnknownValues(r, f) })...)
		}
	})
}

func reportMisfits(o lint.Object, problems []crosscheck.Problem) {
	for _, p := range problems {
		if !p.Unproven {
			o.Report(chartcheck.AsWarning(p))
		}
	}
}

// isAppliedAsWritten is false for a file that may be a patch, or that its kustomization leaves out.
func isAppliedAsWritten(c *lint.Cluster, o lint.Object) bool {
	d := o.Entry.Document
	if o.Entry.Refused() {
		return false
	}
	return o.Owner != nil || d.Built != nil || (!convention.IsPatch(d.File) && !c.BelowKustomization(d))
}

// transformedLater reports whether Kustomize renames the rendered objects and rewrites their references, which the render does not show.
func transformedLater(r *lint.Release) bool { return r.Applier == chartcheck.Kustomize }

// isReported reports whether the check of the resource has found the same, as that of the operator's kinds does.
func isReported(e *lint.Entry, f finding.Fault) bool {
	return slices.ContainsFunc(e.Findings, func(old lint.Finding) bool {
		sameValue := old.Reported().Field == f.Field && f.Field != e.Release.Check.Fields.Spec
		return old.Code == f.Code && (old.Object == f.Object || sameValue)
	})
}

// dependsOnUnknownValues reports whether values that are not known may remove a finding that no written value causes.
func dependsOnUnknownValues(r *lint.Release, f finding.Fault) bool {
	return len(r.Missing) > 0 && f.Code != finding.NamespaceMissing && (f.Field == r.Check.Fields.Spec || f.Code == finding.QuotaViolated)
}

// crossInput returns what a site gets, with the releases whose objects are not all known.
func crossInput(c *lint.Cluster, at *lint.Site, table *references.Table) crosscheck.Input {
	input := crosscheck.Input{Table: table, Complete: c.Complete, Namespaces: c.Layout.ArgoNamespaces}
	// A cluster without a resource of Flux or Argo CD is only what one Application applies.
	input.Whole = c.Name != "" && slices.ContainsFunc(at.Objects, func(o lint.Object) bool { return tools.IsResource(o.Unstructured) })
	creates := map[object.Ref]string{}
	// An Application that is generated, or written outside the cluster, creates its namespace too.
	addApplier := func(u *unstructured.Unstructured) string {
		if u == nil {
			return ""
		}
		ref := object.RefOf(u)
		if _, known := creates[ref]; !known {
			creates[ref] = ""
			for _, p := range table.Provides(u, "") {
				if p.Kind == "Namespace" {
					creates[ref] = p.Name
					input.Objects = append(input.Objects, crosscheck.Object{Unstructured: &unstructured.Unstructured{Object: u.Object}})
				}
			}
		}
		return creates[ref]
	}
	for _, o := range at.Objects {
		namespaced, known := c.Namespaced(o.Unstructured, at)
		created := addApplier(o.Owner)
		namespaced = (namespaced && known) || tools.IsResource(o.Unstructured)
		input.Objects = append(input.Objects, crosscheck.Object{
			Unstructured: o.Unstructured, Namespace: o.AppliedNamespace(), Group: groupOf(o.Entry), Scope: scopeOf(o.Entry), Creates: created,
			Namespaced:       o.Owner != nil && !o.Entry.Guessed() && namespaced && !createsOwnNamespace(o),
			NamespaceAssumed: namespaceAssumed(o),
		})
	}
	for _, e := range c.Releases() {
		r := e.Release
		if c.SiteOfRelease(e) != at || (r.Rendered != nil && len(r.Missing) == 0) {
			continue
		}
		addApplier(e.Installer())
		input.Unrendered = append(input.Unrendered, unrendered(e))
	}
	for _, k := range c.Layout.KustomizeCharts {
		input.Unrendered = append(input.Unrendered, crosscheck.Unrendered{Namespace: k.Namespace, Names: []string{cmp.Or(k.Release, k.Chart), k.Chart}})
	}
	return input
}

// namespaceAssumed is true for a manifest without a namespace or an applier, and for what a root chart puts into the namespace that
// is named after its folder for lack of a declared one.
func namespaceAssumed(o lint.Object) bool {
	e := o.Entry
	if !o.Rendered {
		return o.Owner == nil && o.GetNamespace() == ""
	}
	isRoot := e.Document.ChartFolder != "" && e.Parent == nil
	return isRoot && gitops.InstallNamespace(e.Object) == "" && o.AppliedNamespace() == e.Release.Key.Namespace
}

// createsOwnNamespace is true for a HelmRelease that waits for the namespace that it would create, which the check of the order explains.
func createsOwnNamespace(o lint.Object) bool {
	return values.At(o.Object, "spec", "install", "createNamespace") == true && values.At(o.Object, "spec", "targetNamespace") == nil
}

func unrendered(e *lint.Entry) crosscheck.Unrendered {
	r := e.Release
	out := crosscheck.Unrendered{Namespace: cmp.Or(r.Key.Namespace, e.Object.GetNamespace()), Names: []string{r.Key.Name, e.Installer().GetName()}}
	if r.Rendered == nil {
		out.Values = map[string]any{"values": r.Effective.Values(), "spec": e.Installer().Object["spec"]}
	}
	if r.GitOps != nil {
		out.Names = append(out.Names, r.GitOps.Chart.Name)
	}
	for at, name := range values.All[string](out.Values, nil) {
		if key := at[len(at)-1]; key == "fullnameOverride" || key == "nameOverride" {
			out.Names = append(out.Names, name)
		}
	}
	out.Names = slices.DeleteFunc(out.Names, func(name string) bool { return name == "" })
	return out
}

// groupOf is equal for the entries of one applier, or else of one build or folder. What a release renders belongs with its resource.
func groupOf(e *lint.Entry) string {
	by, d := e.Applier(), e.Document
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
