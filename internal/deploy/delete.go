package deploy

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// OwnerState holds the facts about an owner that affect deletion, but are not written in the owner's own manifest.
type OwnerState struct {
	// Parent is the resource that applies the owner, such as an Application's ApplicationSet. It is nil if unknown.
	Parent *unstructured.Unstructured
	// Empty is true if the owner has no regular object left.
	Empty bool
}

// Delete describes the two ways in which a tool deletes an object: by pruning it, and together with its owner.
// For both, the tools read the annotations of the live object.
type Delete struct {
	// Prunes is true if the object is deleted after it is removed from its owner's manifests.
	Prunes bool
	// PruneUnless is a condition under which the object stays after all. It follows "unless" in a message.
	PruneUnless string
	// Manual is true if a person has to start or confirm the pruning.
	Manual bool
	// Orphans is true if pruning keeps the object's dependents.
	Orphans bool

	// Cascades is true if the object is deleted when its owner is deleted.
	Cascades bool
	// CascadeRaces is true if the owner may release the object before the garbage collector deletes it.
	CascadeRaces bool

	// KeepAnnotation prevents both ways, and is written as "key: value". It is empty if the tool has none.
	KeepAnnotation string
}
