package compare

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// Handover is the move of an object from one owner to another. Flux and Argo CD leave an object
// alone once another owner has applied it, so the order of the two decides.
type Handover struct {
	// object is that of the base, and receiver the resource of the new revision that applies it.
	object, NewOwner *Node
}

// HandoverOf returns false unless another resource than its owner applies an object of the base in the new revision.
func HandoverOf(n *Node) (Handover, bool) {
	heir := n.AppliedInHead()
	if heir == nil || n.Owner == nil || heir.Owner == n.Owner.InOtherRevision ||
		n.OwnedBy(flux.KindHelmRelease) { // Helm does not look at the live object.
		return Handover{}, false
	}
	return Handover{n, heir.Owner}, true
}

// givenAtOnce reports whether the old owner lets go of the object as soon as the commit arrives,
// and not only with its new spec.
func (h Handover) givenAtOnce() bool {
	giver := h.object.Owner
	return !giver.SpecChanged() || giver.OldSpecStep().drops(h.object)
}

// receivedAtOnce is the same for the new owner.
func (h Handover) receivedAtOnce() bool {
	return !h.NewOwner.SpecChanged() || h.NewOwner.InOtherRevision.OldSpecStep().has(h.object.ID)
}

// IsSafe reports whether the new owner certainly applies the object before the old one prunes.
func (h Handover) IsSafe() bool {
	giver := h.object.Owner
	receiver := h.NewOwner
	if !receiver.ReconcilesAutomatically() {
		return false
	}
	// An existing receiver can become ready with its old spec, and so without the object.
	if receiver.InOtherRevision != nil && !h.receivedAtOnce() &&
		!receiver.InOtherRevision.Owner.finishesBefore(receiver.InOtherRevision) {
		return false
	}
	if h.givenAtOnce() {
		return receiver.InOtherRevision.finishesBefore(giver)
	}
	return receiver.finishesBefore(giver.InOtherRevision)
}

// BlockingReason says why the new owner cannot apply the object first. It is empty if that may happen.
func (h Handover) BlockingReason() string {
	giver := h.object.Owner
	receiver := h.NewOwner
	suspendedTooLate := h.receivedAtOnce() && receiver.InOtherRevision.ReconcilesAutomatically()
	appliedByGiver := giver.InOtherRevision != nil && receiver.Owner == giver.InOtherRevision
	switch {
	case receiver.Kind == flux.KindHelmRelease && giver.Kind == flux.KindKustomization:
		return "Helm leaves the labels by which Flux prunes it"
	case receiver.Kind == argocd.KindApplicationSet && giver.Kind == argocd.KindApplicationSet:
		return "an ApplicationSet does not take over the Application of another"
	case giver.Kind == argocd.KindApplicationSet:
		return "the set deletes the Applications that it generated, whatever else applies them"
	case !receiver.ReconcilesAutomatically() && !suspendedTooLate:
		return "the new owner does not apply the commit by itself"
	case argocd.SyncOptions(receiver.Unstructured).Has("FailOnSharedResource=true"):
		return "the new owner has FailOnSharedResource=true"
	case h.waitsForGiver():
		return "the new owner depends on the old one"
	case h.receivedAtOnce():
		return ""
	case appliedByGiver, h.givenAtOnce() && !giver.waitsForDependencies():
		if receiver.InOtherRevision == nil {
			return "the new owner does not exist yet"
		}
		return "the new owner does not have its new spec yet"
	}

	return ""
}

func (h Handover) waitsForGiver() bool {
	if h.receivedAtOnce() {
		return h.object.Owner.finishesBefore(h.NewOwner.InOtherRevision)
	}
	return h.object.Owner.InOtherRevision.finishesBefore(h.NewOwner)
}

// RequiredOrder says which owner has to reconcile first so that the object is not deleted. It is empty if no
// order prevents that.
func (h Handover) RequiredOrder() string {
	if h.BlockingReason() != "" {
		return ""
	}
	return h.NewOwner.String() + " takes it over first"
}
