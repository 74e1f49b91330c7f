package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AppliedObjects reports the manifests that kustomize-controller treats differently from kubectl. An object without
// a namespace fails the whole Kustomization, and a label that is not a string removes all labels of its object.
func AppliedObjects(_ context.Context, cluster *lint.Cluster) error {
	for _, owner := range cluster.Owners.All {
		if owner.Kind == flux.KindKustomization {
			checkAppliedObjects(cluster, owner)
		}
	}

	return nil
}

func checkAppliedObjects(cluster *lint.Cluster, kustomization *lint.Owner) {
	var withoutNamespace []lint.Object
	for _, obj := range kustomization.Objects {
		if !isBuiltManifest(obj) {
			continue
		}

		if obj.GetNamespace() == "" && isCertainlyNamespaced(cluster, obj) {
			withoutNamespace = append(withoutNamespace, obj)
		}
		if obj.Entry.Document.Built.MistypedLabel != "" {
			reportNonStringLabel(obj)
		}
	}

	reportOnce(kustomization, withoutNamespace, objectcheck.Problem{
		Code:   finding.FieldInvalid,
		Path:   values.Path{"metadata", "namespace"},
		Rule:   fmt.Sprintf("is not set and Flux has no default, so %s applies nothing", kustomization),
		Remedy: "set it",
		Fixes:  []finding.Fix{{Do: "set spec.targetNamespace of the Kustomization"}},
	})
}

// isBuiltManifest reports whether an object comes from a Kustomize build, and not from a chart.
func isBuiltManifest(obj lint.Object) bool {
	return !obj.Rendered && obj.Entry.Document.Built != nil
}

func isCertainlyNamespaced(cluster *lint.Cluster, obj lint.Object) bool {
	namespaced, scopeKnown := cluster.Namespaced(obj.Unstructured, cluster.APIServerOfDocument(obj.Entry))
	if scopeKnown {
		return namespaced
	}

	// The resources of Flux and Argo CD are known to be namespaced, even without their CRDs.
	return tools.IsGitOpsResource(obj.Unstructured)
}

func reportNonStringLabel(obj lint.Object) {
	doc := obj.Entry.Document
	path := values.Path{"metadata", "labels", doc.Built.MistypedLabel}
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.FieldInvalid,
		Field:    path.String(),
		Message:  "is not a string, so Flux applies the object without any of its labels",
		Remedy:   "make it a string",
	}

	obj.Entry.State = lint.Checked
	obj.Entry.AddAt(repo.Located{Position: doc.PositionAt(path), Fault: fault})
}

// reportOnce reports a problem at the first of a Kustomization's affected objects, and lists the others in a note.
// One finding is enough, because one edit usually fixes them all.
func reportOnce(kustomization *lint.Owner, affected []lint.Object, problem objectcheck.Problem) {
	if len(affected) == 0 {
		return
	}

	first := affected[0]
	problem = lowerIfUncertain(kustomization, first, problem)

	if others := affected[1:]; len(others) > 0 {
		if problem.Note != "" {
			problem.Note += "; "
		}
		problem.Note += "the same holds for " + listObjects(others)
	}

	first.Report(problem)
}

func listObjects(objects []lint.Object) string {
	const maxListed = 3

	names := make([]string, len(objects))
	for i, obj := range objects {
		names[i] = obj.GetKind() + " " + obj.GetName()
	}
	return finding.List(names, maxListed)
}

// lowerIfUncertain turns an error into a warning if the Kustomization of an object may not run as it is written.
// It may be suspended, or reach the cluster in an unknown way, in which a patch could change its settings.
func lowerIfUncertain(kustomization *lint.Owner, obj lint.Object, problem objectcheck.Problem) objectcheck.Problem {
	if !hasSettledKustomization(obj) {
		return problem.Warn("this matters if the Kustomization is applied unchanged")
	}
	return lowerIfSuspended(kustomization, problem)
}

// hasSettledKustomization reports whether the repository shows how an object's Kustomization reaches the cluster.
func hasSettledKustomization(obj lint.Object) bool {
	built := obj.Entry.Document.Built
	return built != nil && built.Settled
}

// lowerIfSuspended turns an error into a warning if a Flux resource is suspended. The owner may be nil.
func lowerIfSuspended(owner *lint.Owner, problem objectcheck.Problem) objectcheck.Problem {
	if owner != nil && owner.Spec("suspend") == true {
		return problem.Warn("this matters once the " + owner.Object.GetKind() + " is resumed")
	}
	return problem
}
