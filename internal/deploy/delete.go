package deploy

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// OwnerState is what decides about a deletion and does not stand in the owner itself.
type OwnerState struct {
	// Parent applies the owner. It is nil if the repository does not say.
	Parent *unstructured.Unstructured
	// Empty says that the owner has no regular object left.
	Empty bool
}

// Delete says when a tool deletes an object. Tools read the annotations of the live object for this.
type Delete struct {
	// Prunes says that it is deleted once its owner no longer has it, unless the condition in PruneUnless holds.
	Prunes      bool
	PruneUnless string
	// Manual says that a person has to start or confirm the pruning.
	Manual bool
	// Orphans says that pruning leaves the dependents of the object.
	Orphans bool
	// Cascades says that it is deleted with its owner. With CascadeRaces, the owner may release it first.
	Cascades, CascadeRaces bool
	// KeepAnnotation prevents both, as "key: value". It is empty if the tool has no such annotation.
	KeepAnnotation string
}
