package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// isLeftOut reports whether this revision has the object's file, but only the other revision applies it. That happens
// when a file is taken off a kustomization file and stays in its folder, or when its Application is removed.
func (n *Node) isLeftOut() bool {
	if n.Owner != nil {
		return n.isDeletedWithPrunedOwner()
	}

	return n.lacksItsOwner() && !n.Side.fleet.Layout().Applies(n.Entry)
}

// isDeletedWithPrunedOwner reports whether the head has an object only because the file of its pruned owner stays.
func (n *Node) isDeletedWithPrunedOwner() bool {
	before := n.InOtherRevision
	if n.Side.IsBase || before == nil || before.Owner != n.Owner.InOtherRevision {
		return false
	}

	for owner := range n.Owner.SelfAndOwners() {
		if owner.lacksItsOwner() {
			return before.Deletion() != nil
		}
	}

	return false
}

// lacksItsOwner reports whether the object has an owner only in the other revision.
func (n *Node) lacksItsOwner() bool {
	other := n.InOtherRevision
	if n.Owner != nil || other == nil || other.Owner == nil || !n.IsCompared() || !other.IsCompared() {
		return false
	}

	return other.Owner.InOtherRevision != nil || !slices.ContainsFunc(n.Side.Nodes, (*Node).mayBeUnknownSuccessor)
}

// mayBeUnknownSuccessor reports whether only this revision has an owner, and its objects are unknown. It may be
// a renamed Application whose source is not available.
func (n *Node) mayBeUnknownSuccessor() bool {
	return n.InOtherRevision == nil && tools.IsOwner(n.Kind) && n.mayApplyUnknownObjects()
}
