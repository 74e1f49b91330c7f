package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// mayGiveOtherVariables reports whether a ConfigMap or Secret of substituteFrom may have other data in the other
// revision. Labels and annotations count only where they can decide who writes the data.
func (n *Node) mayGiveOtherVariables() bool {
	if n.IsUnchanged() {
		return false
	}

	other := n.InOtherRevision
	if other == nil || !n.hasDataFromFiles() || !other.hasDataFromFiles() {
		return true
	}

	return slices.ContainsFunc(diff.Fields(n.Object, other.Object), func(f diff.Field) bool {
		return !diff.IsWithin(f.Name, "metadata.labels") && !diff.IsWithin(f.Name, "metadata.annotations")
	})
}

// hasDataFromFiles reports whether the cluster's copy of a ConfigMap or Secret has exactly the written data.
func (n *Node) hasDataFromFiles() bool {
	for _, key := range []string{flux.KeySSA, flux.GroupKustomize + "/reconcile"} {
		if n.GetLabels()[key] != "" || n.GetAnnotations()[key] != "" {
			return false
		}
	}

	return references.OwnKeys(n.Unstructured) != nil
}
