package compare

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// RefusedWithoutNamespace reports whether no cluster has the object, because Flux refuses it or one of its owners
// for a missing namespace.
func (n *Node) RefusedWithoutNamespace() bool { return n.findWithoutNamespace() != nil }

// findWithoutNamespace returns the object or the owner that a Flux Kustomization cannot apply, or nil.
func (n *Node) findWithoutNamespace() *Node {
	for at := range n.SelfAndOwners() {
		if at.Implied || at.Release != nil || !at.OwnedBy(flux.KindKustomization) {
			continue
		}

		// An unknown parent may patch a targetNamespace into a Kustomization that is not settled.
		document := at.Entry.Document
		if document.GetNamespace() != "" || document.Built == nil || !document.Built.Settled {
			continue
		}

		namespaced, known := at.Side.scopeIn(at.Entry.Cluster)(at.Unstructured)
		if namespaced && known {
			return at
		}
	}

	return nil
}

// NamespaceGaps returns the Kustomizations that fail in the base for a missing namespace, and whose data the change
// moves or removes. The cluster may still have that data from an earlier commit that named a namespace.
func (c *Comparison) NamespaceGaps() []Gap {
	var gaps []Gap
	seen := map[*Node]bool{}
	for _, n := range c.Base.Nodes {
		refused := n.findWithoutNamespace()
		if refused == nil || seen[refused.Owner] {
			continue
		}

		stays := n.InOtherRevision != nil && n.Deletion() == nil
		if stays || !n.holdsOrMountsData() {
			continue
		}

		seen[refused.Owner] = true
		problem := finding.Fault{Severity: finding.Error, Code: finding.FieldInvalid}
		gaps = append(gaps, Gap{Entry: refused.Entry, Problem: problem, owners: []*Node{refused.Owner}})
	}

	return gaps
}

func (n *Node) holdsOrMountsData() bool {
	if n.HoldsData() || hazard.HasVolumes(n.Unstructured) || hazard.HasOperatorVolumes(n.Unstructured) {
		return true
	}

	const sameClaims = false // As for the same workload in another namespace.

	return len(hazard.FindHiddenData(n.Unstructured, n.Unstructured, sameClaims)) > 0
}
