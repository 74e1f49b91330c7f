package release

import (
	"context"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/inventory"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// Inventory returns the objects in the inventory of a release. The inventory is a ConfigMap that lists
// the applied objects, so that a re-created or restored resource knows which objects to prune.
// During an upgrade, it also lists objects that have already been pruned.
func (r Reader) Inventory(ctx context.Context, inst Instance) ([]object.Ref, error) {
	live, err := r.readInventory(ctx, inst.Owner.Release)
	if err != nil {
		return nil, err
	}
	if live.Labels[labelRecord] != inst.Owner.Release.Name {
		return nil, nil // The ConfigMap is missing, or the operator did not write it.
	}

	return inventory.Parse(live), nil
}

// inventoryLookup returns a function that reports whether the inventory lists an object. The inventory is read at the
// first call. It returns nil for a release that has never run, whose inventory lists only the objects that it wants.
func (r Reader) inventoryLookup(ctx context.Context, owner apply.Owner) func(object.Ref) bool {
	resource, isRelease := owner.Object.(plan.Object)
	if !isRelease || resource.GetReleaseStatus().Version == "" {
		return nil
	}

	readEntries := sync.OnceValue(func() []object.Ref {
		// The error is ignored, because the inventory only selects the advice for an apply that fails anyway.
		entries, _ := r.Inventory(ctx, Instance{Owner: owner})
		return entries
	})
	return func(ref object.Ref) bool { return containsKindAndName(readEntries(), ref) }
}

// readInventory reads the inventory ConfigMap.
//
// Its owner reference also shows how a resource is being deleted. The garbage collector removes the
// reference in an orphaning deletion. A reconcile that is still running may restore the references
// of applied objects, but not the reference of the inventory.
func (r Reader) readInventory(ctx context.Context, key object.ReleaseKey) (*corev1.ConfigMap, error) {
	return r.ReadRecord(ctx, key.Namespace, inventory.Name(key))
}

// writeInventory records the objects that are about to be applied. If an earlier resource of the same
// name has left other objects behind, it takes them over and returns their kinds.
func (e *Engine) writeInventory(
	ctx context.Context, inst Instance, req AttemptRequest,
) (inheritedKinds []string, err error) {
	live, err := e.Reader().readInventory(ctx, inst.Owner.Release)
	if err != nil {
		return nil, err
	}
	if err := CheckRecord(live, inst.Owner.Release); err != nil {
		return nil, err
	}

	selected := req.Selection.pick(req.Rendering.Objects)
	toApply := slices.DeleteFunc(RefsOf(selected), func(ref object.Ref) bool {
		// A workload for another namespace is never applied, and must not count as missing in this one.
		inOtherNamespace := ref.Namespace != "" && ref.Namespace != inst.Owner.Release.Namespace
		if inOtherNamespace && isWorkloadOrJob(ref) {
			return true
		}
		return object.IsRBAC(ref.GVK) || object.IsDefinition(ref.GVK)
	})

	previousEntries := inventory.Parse(live)
	entries := slices.Concat(toApply, req.Selection.Postponed)
	if req.Target.Part != "" {
		// An upgrade prunes at its end, so the old objects stay listed until then.
		entries = append(entries, previousEntries...)
	}

	desired := live.DeepCopy()
	desired.Data = inventory.Data(entries)
	inventory.AddServedComponents(desired.Data, servedComponentsAfter(live, req.Rendering.Objects))

	if !metav1.IsControlledBy(live, inst.Object) {
		leftovers := slices.DeleteFunc(previousEntries, func(ref object.Ref) bool {
			return containsKindAndName(toApply, ref)
		})
		return e.takeOverInventory(ctx, inst, live, desired, leftovers)
	}
	if maps.Equal(live.Data, desired.Data) {
		return nil, nil
	}

	return nil, e.WriteRecord(ctx, inst.Owner.Release, live, desired)
}

// containsKindAndName ignores namespaces, because a rendered object may not have one yet.
func containsKindAndName(objects []object.Ref, wanted object.Ref) bool {
	return slices.ContainsFunc(objects, func(ref object.Ref) bool {
		return ref.GVK == wanted.GVK && ref.Name == wanted.Name
	})
}

// takeOverInventory makes the resource the owner of the inventory and of the leftovers, which are listed
// there but not about to be applied. It returns the kinds that it has taken over, even on an error.
func (e *Engine) takeOverInventory(
	ctx context.Context, inst Instance, live, desired *corev1.ConfigMap, leftovers []object.Ref,
) (kinds []string, err error) {
	applier, err := e.applier(inst.Owner)
	if err != nil {
		return nil, err
	}
	if err := e.checkOwnerExists(ctx, inst.Owner); err != nil {
		return nil, err
	}

	for _, ref := range leftovers {
		err := applier.Claim(ctx, inst.Owner, ref)
		if apierrors.IsForbidden(err) {
			continue // The operator cannot have applied an object that it may not read.
		}
		if err != nil {
			return kinds, err
		}
		kinds = append(kinds, object.KindKey(ref.GVK))
	}

	desired.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(inst.Object, inst.Owner.GVK)}
	if err := e.WriteRecord(ctx, inst.Owner.Release, live, desired); err != nil {
		return kinds, err
	}

	// If a deletion has begun meanwhile, the garbage collector may have finished orphaning the
	// dependents before the new owner reference was written.
	return kinds, e.checkOwnerExists(ctx, inst.Owner)
}

// checkOwnerExists returns errResourceDeleted if the owner is missing, replaced or being deleted.
func (e *Engine) checkOwnerExists(ctx context.Context, owner apply.Owner) error {
	ref := object.Ref{GVK: owner.GVK, Namespace: owner.Release.Namespace, Name: owner.Object.GetName()}
	live, err := e.Reader().getLiveMetadata(ctx, ref)
	if err != nil {
		return err
	}
	if live.UID != owner.Object.GetUID() || live.DeletionTimestamp != nil {
		return errResourceDeleted
	}

	return nil
}

// RefsOf returns a reference to each object, in the same order.
func RefsOf(objects []*unstructured.Unstructured) []object.Ref {
	objectRefs := make([]object.Ref, len(objects))
	for i, obj := range objects {
		objectRefs[i] = object.RefOf(obj)
	}
	return objectRefs
}
