package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// failsBeforePruning reports whether an owner, such as a Kustomization or a HelmRelease, fails before it prunes.
// It is asked about a step, which is a state between two revisions. A step that fails deletes nothing.
func failsBeforePruning(ctx context.Context, owner *compare.Node) bool {
	if release := owner.OnlyRelease(); release != nil && release.Upgrade != nil && release.Upgrade.Err != nil {
		return true
	}

	isKustomization := owner.Kind == flux.KindKustomization
	for _, entry := range owner.OwnEntries {
		isNotRendered := entry.Release != nil && entry.Release.Rendered == nil
		isInvalid := entry.Release == nil && !isKustomization && entry.HasError()
		if isNotRendered || isInvalid {
			return true
		}
	}

	if !isKustomization {
		return false
	}

	// Flux applies nothing if the API server refuses any object of a Kustomization.
	return slices.ContainsFunc(owner.Children(), func(child *compare.Node) bool {
		return isUpdateRefused(ctx, child) || isMissingNamespace(child) || isInvalidManifest(child)
	})
}

// isUpdateRefused reports whether an immutable field of an object changes, and no force setting recreates the object.
func isUpdateRefused(ctx context.Context, node *compare.Node) bool {
	if node.InOtherRevision == nil || node.ApplyRule().RecreatesRefused {
		return false
	}

	return len(compare.ChangeOf(node).Fields) > 0 && refusedField(ctx, node.InOtherRevision) != ""
}

// refusedField returns the first field for which the update of a live object is certainly refused, or "".
// The other revision must have the object.
func refusedField(ctx context.Context, live *compare.Node) string {
	desired := live.InOtherRevision
	apply := desired.ApplyRule()
	if apply.CreateOnly {
		return ""
	}

	for _, refusal := range hazard.UpdateRefusals(ctx, live.Unstructured, desired.Unstructured, apply.KeepsDefaults()) {
		if refusal.IsCertain() {
			return refusal.Field
		}
	}

	return ""
}

// isMissingNamespace reports whether an object has no namespace, although its kind is known to need one.
func isMissingNamespace(node *compare.Node) bool {
	isFluxKind := node.Kind == flux.KindHelmRelease || node.Kind == flux.KindKustomization
	hasKnownScope := isFluxKind || apiserver.IsBuiltIn(node.GroupVersionKind())
	return hasKnownScope && node.ID.Namespace == "" && !object.LooksClusterScoped(node.Unstructured)
}

// isInvalidManifest reports whether the API server refuses a manifest, whatever the cluster already has.
func isInvalidManifest(node *compare.Node) bool {
	// A variable that Flux does not replace is not valid in a name.
	if node.Entry.SkipsSubstitution() && values.HasVariable(node.ID.Namespace+node.ID.Name) {
		return true
	}

	refusalCodes := []finding.Code{finding.ObjectInvalid, finding.ManifestInvalid, finding.KindUnknown}
	for _, entry := range node.OwnEntries {
		for _, found := range entry.Findings {
			// The entry of a release also has findings about rendered objects, which do not count.
			isAboutManifest := entry.Release == nil || found.Object.Kind == node.GetKind()
			if isAboutManifest && found.Severity == finding.Error && slices.Contains(refusalCodes, found.Code) {
				return true
			}
		}
	}

	return false
}

// findUndeclaredNamespace returns a namespace in which a Kustomization of a step creates an object, and which neither
// the step nor the base shows to exist. The step may fail on it. The result is "" if there is no such namespace.
func findUndeclaredNamespace(base *compare.Side, owner *compare.Node) string {
	if owner.Kind != flux.KindKustomization {
		return ""
	}

	for _, child := range owner.Children() {
		namespace := child.ID.Namespace
		if child.InOtherRevision != nil || namespace == "" || compare.IsSystemNamespace(namespace) {
			continue
		}
		if declaresNamespace(base, namespace) || declaresNamespace(owner.Side, namespace) {
			continue
		}

		isUsedInBase := slices.ContainsFunc(base.Nodes, func(node *compare.Node) bool {
			return node.ID.Namespace == namespace
		})
		if !isUsedInBase {
			return namespace
		}
	}

	return ""
}

func declaresNamespace(revision *compare.Side, name string) bool {
	return len(revision.Find(deploy.KindNamespace, "", name)) > 0
}
