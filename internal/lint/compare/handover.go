package compare

// handover is the move of an object from one owner to another. Flux and Argo CD leave an object alone once another owner has applied
// it, so the order of the two decides.
type handover struct {
	// object is that of the base, and receiver the resource of the new revision that applies it.
	object, receiver *node
}

// handoverOf returns false unless another resource than its owner applies an object of the base in the new revision.
func handoverOf(n *node) (handover, bool) {
	heir := n.heir()
	if heir == nil || n.owner == nil || heir.owner == n.owner.twin || n.ownedBy(kindHelmRelease) { // Helm does not look at the live object.
		return handover{}, false
	}
	return handover{n, heir.owner}, true
}

// givenAtOnce reports whether the old owner lets go of the object as soon as the commit arrives, and not only with its new spec.
func (h handover) givenAtOnce() bool {
	giver := h.object.owner
	return !giver.specChanged() || giver.oldSpec().drops(h.object)
}

// receivedAtOnce is the same for the new owner.
func (h handover) receivedAtOnce() bool {
	return !h.receiver.specChanged() || h.receiver.twin.oldSpec().has(h.object.id)
}

// safe reports whether the new owner certainly applies the object before the old one prunes.
func (h handover) safe() bool {
	giver, receiver := h.object.owner, h.receiver
	if !receiver.reconciles() {
		return false
	}
	// An existing receiver can become ready with its old spec, and so without the object.
	if receiver.twin != nil && !h.receivedAtOnce() && !receiver.twin.owner.doneBefore(receiver.twin) {
		return false
	}
	if h.givenAtOnce() {
		return receiver.twin.doneBefore(giver)
	}
	return receiver.doneBefore(giver.twin)
}

// obstacle says why the new owner cannot apply the object first. It is empty if that may happen.
func (h handover) obstacle() string {
	giver, receiver := h.object.owner, h.receiver
	switch {
	case receiver.id.kind == kindHelmRelease && giver.id.kind == kindKustomization:
		return "Helm leaves the labels by which Flux prunes it"
	case receiver.id.kind == kindApplicationSet && giver.id.kind == kindApplicationSet:
		return "an ApplicationSet does not take over the Application of another"
	case !receiver.reconciles() && (!h.receivedAtOnce() || !receiver.twin.reconciles()):
		return "the new owner does not apply the commit by itself"
	case receiver.id.kind == kindApplication && syncOption(receiver, receiver, "FailOnSharedResource") == "true":
		return "the new owner has FailOnSharedResource=true"
	case h.waitsForGiver():
		return "the new owner depends on the old one"
	case h.receivedAtOnce():
		return ""
	case giver.twin != nil && receiver.owner == giver.twin, h.givenAtOnce() && !giver.delayed():
		if receiver.twin == nil {
			return "the new owner does not exist yet"
		}
		return "the new owner does not have its new spec yet"
	}
	return ""
}

func (h handover) waitsForGiver() bool {
	if h.receivedAtOnce() {
		return h.object.owner.doneBefore(h.receiver.twin)
	}
	return h.object.owner.twin.doneBefore(h.receiver)
}

// condition is what saves the object, and is empty if nothing can.
func (h handover) condition() string {
	if h.obstacle() != "" {
		return ""
	}
	return h.receiver.String() + " takes it over first"
}
