package compare

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// RefusedWithoutNamespace reports whether Flux refuses the object, or one of its owners, for a missing namespace.
//
// Unlike kubectl, a Flux Kustomization has no default namespace. It cannot apply a PVC that names none, so a change
// that adds the namespace does not delete an old PVC.
func (n *Node) RefusedWithoutNamespace() bool { return n.findWithoutNamespace() != nil }

// findWithoutNamespace returns the first of the object and its owners that lacks a required namespace, or nil.
func (n *Node) findWithoutNamespace() *Node {
	for current := range n.SelfAndOwners() {
		if current.lacksRequiredNamespace() {
			return current
		}
	}

	return nil
}

// lacksRequiredNamespace reports whether a Flux Kustomization certainly builds a namespaced object without a namespace.
func (n *Node) lacksRequiredNamespace() bool {
	isManifest := !n.Implied && n.Release == nil
	if !isManifest || !n.OwnedBy(flux.KindKustomization) {
		return false
	}

	document := n.Entry.Document
	if document.GetNamespace() != "" {
		return false
	}

	// Unless the repository shows how the Kustomization reaches the cluster, a parent may patch in a targetNamespace.
	if document.Built == nil || !document.Built.Settled {
		return false
	}

	scopeOf := n.Side.scopeIn(n.Entry.Cluster)
	isNamespaced, isScopeKnown := scopeOf(n.Unstructured)

	return isNamespaced && isScopeKnown
}

// NamespaceGaps returns a Gap for each Kustomization that fails in the base revision for a missing namespace, and whose
// data the change moves or removes. The cluster may still have that data from an earlier commit that named a namespace.
func (c *Comparison) NamespaceGaps() []Gap {
	var gaps []Gap
	hasGap := map[*Node]bool{}

	for _, n := range c.Base.Nodes {
		refused := n.findWithoutNamespace()
		if refused == nil || hasGap[refused.Owner] {
			continue
		}

		staysInPlace := n.InOtherRevision != nil && n.Deletion() == nil
		if staysInPlace || !n.holdsOrMountsData() {
			continue
		}

		hasGap[refused.Owner] = true
		gaps = append(gaps, Gap{
			Entry:   refused.Entry,
			Problem: finding.Fault{Severity: finding.Error, Code: finding.FieldInvalid},
			owners:  []*Node{refused.Owner},
		})
	}

	return gaps
}

// holdsOrMountsData reports whether the object stores data, has volumes of its own, or keeps data in a mounted PVC.
func (n *Node) holdsOrMountsData() bool {
	if n.HoldsData() || hazard.HasClaimTemplates(n.Unstructured) || hazard.HasOperatorVolumes(n.Unstructured) {
		return true
	}

	// Ask which data the same workload would lose in another namespace, where its claims are other objects.
	const sameClaims = false

	return len(hazard.FindHiddenData(n.Unstructured, n.Unstructured, sameClaims)) > 0
}
