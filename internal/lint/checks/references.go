package checks

import (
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

// checkReferences reports the objects that do not fit the other objects of their API server, such as a pod that
// mounts a missing Secret. Package crosscheck has the rules; this file prepares their input and filters the result.
func checkReferences(ctx context.Context, cluster *lint.Cluster) error {
	checkers := map[*lint.APIServer]*crosscheck.Cluster{}
	for _, server := range cluster.APIServers {
		checkers[server] = crosscheck.New(newCrosscheckInput(cluster, server))
		crosscheckManifests(cluster, server, checkers[server])
	}

	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		if !entry.UsesGuessedValues() {
			crosscheckRelease(ctx, entry, checkers[cluster.APIServerOfRelease(entry)])
		}
	})
}

// crosscheckManifests checks the objects that do not come from a chart.
func crosscheckManifests(cluster *lint.Cluster, server *lint.APIServer, checker *crosscheck.Cluster) {
	for _, obj := range server.Objects {
		if obj.Rendered || obj.Entry.HasError() || !isAppliedAsWritten(cluster, obj) {
			continue
		}

		for _, problem := range checker.Check(obj.Unstructured) {
			// Objects are also created outside the repository, so a missing object needs evidence of a mistake.
			if !problem.Unproven {
				obj.Report(chartcheck.AsWarning(problem))
			}
		}
	}
}

// isAppliedAsWritten is false for a manifest that may be a patch, or that the kustomization of its folder leaves out.
func isAppliedAsWritten(cluster *lint.Cluster, obj lint.Object) bool {
	doc := obj.Entry.Document
	if obj.Owner != nil || doc.Built != nil {
		return true
	}
	return !convention.IsPatch(doc.File) && !cluster.IsInKustomizationFolder(doc)
}

// crosscheckRelease checks the objects that one release renders.
func crosscheckRelease(ctx context.Context, entry *lint.Entry, checker *crosscheck.Cluster) {
	release := entry.Release
	faults := release.Check.CrossCheck(ctx, release.Tools, *release.Rendered, checker)

	// Filter before adding any fault, so that the new faults do not count as duplicates of each other.
	faults = slices.DeleteFunc(faults, func(fault finding.Fault) bool {
		return isAlreadyReported(entry, fault) || dependsOnUnknownValues(release, fault)
	})

	for _, fault := range faults {
		entry.AddRendered(relocateMissingNamespace(entry, fault))
	}
}

// isAlreadyReported reports whether the resource's own check has found a fault, as happens for the operator's kinds.
func isAlreadyReported(entry *lint.Entry, fault finding.Fault) bool {
	return slices.ContainsFunc(entry.Findings, func(existing lint.Finding) bool {
		if existing.Code != fault.Code {
			return false
		}

		isAtSameValue := isCausedByValue(entry.Release, fault) && existing.OriginalFault().Field == fault.Field
		return isAtSameValue || existing.Object == fault.Object
	})
}

// dependsOnUnknownValues reports whether values that only the cluster has may resolve a fault.
func dependsOnUnknownValues(release *lint.Release, fault finding.Fault) bool {
	if len(release.DecisiveSources) == 0 || fault.Code == finding.NamespaceMissing {
		return false
	}
	return !isCausedByValue(release, fault) || fault.Code == finding.QuotaViolated
}

// isCausedByValue reports whether a fault was traced to a written value. Other faults point at the whole spec.
func isCausedByValue(release *lint.Release, fault finding.Fault) bool {
	return fault.Field != release.Check.Fields.Spec
}

// relocateMissingNamespace moves the fault that a release's namespace is missing to the field that selects it.
// It returns any other fault unchanged.
func relocateMissingNamespace(entry *lint.Entry, fault finding.Fault) finding.Fault {
	isInReleaseNamespace := fault.Object.Namespace == "" || fault.Object.Namespace == entry.Release.Key.Namespace
	if fault.Code != finding.NamespaceMissing || !isInReleaseNamespace {
		return fault
	}

	namespaceFields := []values.Path{
		{"spec", "targetNamespace"},                              // HelmRelease
		{"spec", "destination", "namespace"},                     // Application
		{"spec", "template", "spec", "destination", "namespace"}, // ApplicationSet
	}
	for _, field := range namespaceFields {
		if values.StringAt(entry.Object.Object, field...) != "" {
			return fault.At(values.Origin{Field: field.String()})
		}
	}

	return fault
}

// newCrosscheckInput describes the objects of one API server to package crosscheck.
func newCrosscheckInput(cluster *lint.Cluster, server *lint.APIServer) crosscheck.Input {
	index := cluster.ProviderIndex(server)

	// Without any resource of Flux or Argo CD, the objects are only those of a single Application.
	isWholeCluster := cluster.Name != "" && slices.ContainsFunc(server.Objects, func(obj lint.Object) bool {
		return tools.IsGitOpsResource(obj.Unstructured)
	})

	input := crosscheck.Input{
		Table:          index.Table,
		Index:          index.Index,
		Gaps:           index.Gaps,
		Complete:       true,
		IsWholeCluster: isWholeCluster,
		MadeElsewhere:  cluster.Layout.TerraformObjects.Has,
		OnHiddenByGap: func(problem crosscheck.Problem) {
			if !problem.Unproven {
				cluster.RecordGapAssumption(problem.Gap, problem.Needed())
			}
		},
	}
	for _, obj := range server.Objects {
		input.Objects = append(input.Objects, newCrosscheckObject(cluster, server, obj))
	}

	return input
}

func newCrosscheckObject(cluster *lint.Cluster, server *lint.APIServer, obj lint.Object) crosscheck.Object {
	namespaced, scopeKnown := cluster.Namespaced(obj.Unstructured, server)
	isCertainlyNamespaced := (namespaced && scopeKnown) || tools.IsGitOpsResource(obj.Unstructured)
	hasKnownOwner := obj.Owner != nil && !obj.Entry.UsesGuessedValues()

	converted := crosscheck.Object{
		Unstructured:     obj.Unstructured,
		Namespace:        obj.AppliedNamespace(),
		ApplyGroup:       crosscheckGroup(obj.Entry),
		Scope:            crosscheckScope(obj.Entry),
		Namespaced:       hasKnownOwner && isCertainlyNamespaced,
		NamespaceAssumed: isNamespaceAssumed(obj),
	}
	if createdNamespace := tools.ForOwner(obj.Owner).Destination().Created; createdNamespace != nil {
		converted.CreatedNamespace = createdNamespace.GetName()
	}

	return converted
}

// isNamespaceAssumed reports whether the namespace of an object is a guess, because nothing declares it.
func isNamespaceAssumed(obj lint.Object) bool {
	if !obj.Rendered {
		return obj.Owner == nil && obj.GetNamespace() == ""
	}

	// A root chart without a declared namespace is rendered into a namespace that is named after its folder.
	entry := obj.Entry
	isRootChart := entry.Document.ChartFolder != "" && entry.Parent == nil
	if !isRootChart || gitops.InstallNamespace(entry.Object) != "" {
		return false
	}
	return obj.AppliedNamespace() == entry.Release.Key.Namespace
}

// crosscheckGroup returns a key that is equal for the entries of one Application or Kustomization, or else of one
// build or folder. The objects of a release are in the same group as the resource that installs it.
func crosscheckGroup(entry *lint.Entry) string {
	applier := entry.Applier()
	doc := entry.Document

	switch {
	case isArgoCDRelease(entry):
		return object.RefOf(entry.Installer()).String()
	case applier != nil:
		return object.RefOf(applier).String()
	case doc.Built != nil && len(doc.Built.Inputs) > 0:
		return path.Dir(doc.Built.Inputs[0])
	default:
		return path.Dir(doc.File)
	}
}

// crosscheckScope returns a key that is equal for entries that certainly go to one cluster. It is empty for every
// entry that is known to be applied. Other files belong together only within their group.
func crosscheckScope(entry *lint.Entry) string {
	if entry.Cluster != "" || entry.Applier() != nil || isArgoCDRelease(entry) {
		return ""
	}
	return crosscheckGroup(entry)
}

func isArgoCDRelease(entry *lint.Entry) bool {
	return entry.Release != nil && entry.Release.Applier == chartcheck.ArgoCD
}
