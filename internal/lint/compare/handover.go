package compare

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// Handover is the move of an object from one owner to another, such as a PVC that moves between two Kustomizations.
//
// Flux and Argo CD do not prune an object once another owner has applied it. So the object survives if the new owner
// reconciles first, and is deleted if the old owner does.
type Handover struct {
	// object is the moved object in the base revision. Its Owner is the old owner.
	object *Node
	// NewOwner is the resource that applies the object in the head revision.
	NewOwner *Node
}

// HandoverOf returns the handover of a base object. It returns false if the object gets no other owner.
func HandoverOf(n *Node) (Handover, bool) {
	headObject := n.AppliedInHead()
	if headObject == nil || n.Owner == nil || headObject.Owner == n.Owner.InOtherRevision {
		return Handover{}, false
	}

	// Helm deletes an object that leaves a release, without checking who has applied it since.
	if n.OwnedBy(flux.KindHelmRelease) {
		return Handover{}, false
	}

	return Handover{object: n, NewOwner: headObject.Owner}, true
}

// IsSafe reports whether the new owner certainly applies the object before the old owner prunes it.
func (h Handover) IsSafe() bool {
	if !h.NewOwner.ReconcilesAutomatically() {
		return false
	}

	// An existing owner can become ready with its old spec, and so without the object, unless it waits for its parent.
	newOwnerInBase := h.NewOwner.InOtherRevision
	needsNewSpec := newOwnerInBase != nil && !h.isReceivedAtOnce()
	if needsNewSpec && !newOwnerInBase.Owner.finishesBefore(newOwnerInBase) {
		return false
	}

	// The old owner must depend on the new owner in the spec that it has when it prunes.
	oldOwner := h.object.Owner
	if h.isDroppedAtOnce() {
		return newOwnerInBase.finishesBefore(oldOwner)
	}

	return h.NewOwner.finishesBefore(oldOwner.InOtherRevision)
}

// RequiredOrder describes the order of the controllers that saves the object, for use after "unless" in a finding.
// It returns "" if no order saves the object.
func (h Handover) RequiredOrder() string {
	if h.BlockingReason() != "" {
		return ""
	}

	return h.NewOwner.String() + " takes it over first"
}

// BlockingReason explains why the new owner cannot take the object over in time. It returns "" if that is possible.
func (h Handover) BlockingReason() string {
	oldOwner := h.object.Owner
	newOwner := h.NewOwner

	// A commit that suspends the new owner comes too late if the old spec already applies the object.
	appliesWithOldSpec := h.isReceivedAtOnce() && newOwner.InOtherRevision.ReconcilesAutomatically()

	switch {
	case newOwner.Kind == flux.KindHelmRelease && oldOwner.Kind == flux.KindKustomization:
		return "Helm leaves the labels by which Flux prunes it"
	case newOwner.Kind == argocd.KindApplicationSet && oldOwner.Kind == argocd.KindApplicationSet:
		return "an ApplicationSet does not take over the Application of another"
	case oldOwner.Kind == argocd.KindApplicationSet:
		return "the set deletes the Applications that it generated, whatever else applies them"
	case !newOwner.ReconcilesAutomatically() && !appliesWithOldSpec:
		return "the new owner does not apply the commit by itself"
	case argocd.SyncOptions(newOwner.Unstructured).Has("FailOnSharedResource=true"):
		return "the new owner has FailOnSharedResource=true"
	case h.waitsForOldOwner():
		return "the new owner depends on the old one"
	case h.isReceivedAtOnce() || !h.isPrunedBeforeNewSpec():
		return ""
	case newOwner.InOtherRevision == nil:
		return "the new owner does not exist yet"
	default:
		return "the new owner does not have its new spec yet"
	}
}

// isDroppedAtOnce reports whether the old owner drops the object as soon as the commit arrives, without a new spec.
func (h Handover) isDroppedAtOnce() bool {
	oldOwner := h.object.Owner

	return !oldOwner.SpecChanged() || oldOwner.OldSpecStep().drops(h.object)
}

// isReceivedAtOnce reports whether the new owner gets the object as soon as the commit arrives, without a new spec.
func (h Handover) isReceivedAtOnce() bool {
	return !h.NewOwner.SpecChanged() || h.NewOwner.InOtherRevision.OldSpecStep().applies(h.object.ID)
}

// waitsForOldOwner reports whether the new owner depends on the old owner, in the spec that first applies the object.
func (h Handover) waitsForOldOwner() bool {
	oldOwner := h.object.Owner
	if h.isReceivedAtOnce() {
		return oldOwner.finishesBefore(h.NewOwner.InOtherRevision)
	}

	return oldOwner.InOtherRevision.finishesBefore(h.NewOwner)
}

// isPrunedBeforeNewSpec reports whether the old owner prunes before the new owner can act on its spec from the commit.
func (h Handover) isPrunedBeforeNewSpec() bool {
	oldOwner := h.object.Owner

	appliesNewOwner := oldOwner.InOtherRevision != nil && h.NewOwner.Owner == oldOwner.InOtherRevision
	if appliesNewOwner {
		return true
	}

	return h.isDroppedAtOnce() && !oldOwner.waitsForDependencies()
}
