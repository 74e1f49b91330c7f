package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// mayGetOtherVariables reports whether the change may alter the variables that a Flux Kustomization takes from the
// ConfigMaps and Secrets in spec.postBuild.substituteFrom. The Kustomization must exist in both revisions.
//
// If the Kustomization cannot be built, this helps to decide whether its objects still count as unchanged.
func (n *Node) mayGetOtherVariables() bool {
	field := []string{"spec", "postBuild", "substituteFrom"}
	sources := slices.Concat(n.inputsListedAt(field...), n.InOtherRevision.inputsListedAt(field...))

	return slices.ContainsFunc(sources, (*Node).mayHaveOtherData)
}

// mayHaveOtherData reports whether a ConfigMap or Secret may have other data in the other revision.
func (n *Node) mayHaveOtherData() bool {
	if n.IsUnchanged() {
		return false
	}

	other := n.InOtherRevision
	if other == nil {
		return true
	}

	// If the data can come from outside the files, even a label or an annotation may decide who writes it.
	if !n.hasDataFromFiles() || !other.hasDataFromFiles() {
		return true
	}

	return slices.ContainsFunc(diff.Fields(n.Object, other.Object), func(field diff.Field) bool {
		return !diff.IsWithin(field.Name, "metadata.labels") && !diff.IsWithin(field.Name, "metadata.annotations")
	})
}

// hasDataFromFiles reports whether the cluster's copy of a ConfigMap or Secret has exactly the data of its manifest.
func (n *Node) hasDataFromFiles() bool {
	// These keys can tell Flux to merge the manifest with the live object, or to leave the live object alone.
	for _, key := range []string{flux.KeySSA, flux.GroupKustomize + "/reconcile"} {
		if n.GetLabels()[key] != "" || n.GetAnnotations()[key] != "" {
			return false
		}
	}

	// OwnKeys is nil for an object that is filled at run time.
	return references.OwnKeys(n.Unstructured) != nil
}
