package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

// RefusedObject is an object of the new revision that the running cluster does not accept.
type RefusedObject struct {
	*Node
	// UnknownKind says that the API server does not serve its kind or version, which tools find out
	// before they apply anything.
	UnknownKind bool
}

// BlocksDeletion reports whether the refusal keeps a deletion from ever happening.
func (r RefusedObject) BlocksDeletion(d *Deletion) bool {
	if d.ReinstallField != "" {
		return r.BlockedNode(d.Trigger.InOtherRevision) != nil
	}
	return r.BlockedNode(d.Trigger) != nil
}

// BlockedNode finds out whether the refusal keeps another object from ever being applied or, if it is
// one of the base, from being pruned. It returns what is held back: that object, or a resource
// through whose change it comes. It is nil if the cluster gets there anyway.
func (r RefusedObject) BlockedNode(other *Node) *Node {
	for at, depth := other, 0; r.Owner != nil && at != nil && depth < maxOwners; at, depth = at.cause(), depth+1 {
		switch owner := at.newOwner(); {
		case owner == nil:
			return nil
		case owner == r.Owner && r.stopsBefore(at), r.awaitedBy(owner):
			return at
		case owner == r.Owner:
			return nil
		}
	}
	return nil
}

// newOwner returns the owner of an object of either side as the new revision has it, or nil.
func (n *Node) newOwner() *Node {
	if n.Side.IsBase && n.Owner != nil {
		return n.Owner.InOtherRevision
	}
	return n.Owner
}

// awaitedBy reports whether an owner of the new revision waits for that of the refused object, with its old spec too.
func (r RefusedObject) awaitedBy(owner *Node) bool {
	waited := owner.InOtherRevision == nil || r.Owner.InOtherRevision.finishesBefore(owner.InOtherRevision)
	return waited && r.Owner.finishesBefore(owner)
}

// stopsBefore reports whether the owner of the refused object fails before it applies or prunes another one.
func (r RefusedObject) stopsBefore(other *Node) bool {
	if other.Side.IsBase {
		return !r.OwnedBy(argocd.KindApplication) || argocd.PrunesLast(r.Owner.Unstructured, other.Unstructured)
	}

	stages := r.toolOf(r.Owner).Stages([]deploy.Object{r.DeployObject(), other.DeployObject()}).Stages
	has := func(objects []deploy.Object, n *Node) bool {
		return slices.ContainsFunc(objects, func(o deploy.Object) bool { return o.Unstructured == n.Unstructured })
	}
	fails := slices.IndexFunc(stages, func(s deploy.Stage) bool {
		lookupFails := r.UnknownKind && has(s.Resolved, r.Node)
		return has(s.Objects, r.Node) || lookupFails
	})
	applies := slices.IndexFunc(stages, func(s deploy.Stage) bool { return has(s.Objects, other) })
	if fails < 0 || applies < fails {
		return false
	}

	return applies > fails || stages[fails].Atomic
}

// cause returns the resource of the new revision without whose update an object stays as it is. It
// is nil if the object may follow from the files of the commit alone.
func (n *Node) cause() *Node {
	owner := n.newOwner()
	if owner.InOtherRevision == nil {
		return owner
	}

	r := owner.OnlyRelease()
	if n.Release == nil || r == nil || r.Chart == nil || r.InOtherRevision == nil || r.InOtherRevision.Chart == nil {
		return nil
	}

	_, inGit := r.ChartFolder()
	source := owner.ChartSource()
	otherChart := r.Chart.Digest != r.InOtherRevision.Chart.Digest
	inlineValues := owner.ValueAt("spec", "valuesFrom") == nil && len(r.Effective.Files()) == 0
	switch {
	case otherChart && inGit:
	case otherChart && source != nil && source.SpecChanged():
		return source
	case owner.SpecChanged() && (otherChart || inlineValues):
		return owner
	}

	return nil
}
