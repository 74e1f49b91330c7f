package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Dependents lists the namespaced objects of a release that are of the given kinds, in two groups:
//
//   - controlled objects have a controller reference to the owner.
//   - ownerless objects should have that reference, but a restore or an orphaning deletion has removed it.
//
// If a kind cannot be listed, Dependents returns the error together with the objects that it did find.
func (e *Engine) Dependents(
	ctx context.Context,
	owner Owner,
	kinds []string,
) (controlled, ownerless []object.Ref, err error) {
	lister := &pruning{engine: e, owner: owner, scopes: newScopes(e.Client.RESTMapper())}

	for _, kind := range kinds {
		gvk, ok := object.ParseKind(kind)
		if !ok {
			continue
		}

		// A cluster-scoped object cannot have a namespaced owner. A kind of unknown scope is listed anyway.
		namespaced, scopeErr := lister.scopes.namespaced(gvk)
		if scopeErr == nil && !namespaced {
			continue
		}

		objects, listErr := lister.list(ctx, gvk.GroupKind())
		err = errors.Join(err, listErr)

		for _, obj := range objects {
			switch {
			case metav1.IsControlledBy(obj, owner.Object):
				controlled = append(controlled, refOf(obj))
			case needsOwnerReference(owner, obj.PartialObjectMetadata):
				ownerless = append(ownerless, refOf(obj))
			}
		}
	}

	return controlled, ownerless, err
}

// Disown removes the owner's reference from an object, so that the garbage collector keeps the object when the
// owner is deleted.
func (e *Engine) Disown(ctx context.Context, owner Owner, ref object.Ref) error {
	isOwner := func(reference metav1.OwnerReference) bool { return reference.UID == owner.Object.GetUID() }

	return e.updateOwnerReferences(ctx, ref, func(obj *metav1.PartialObjectMetadata) {
		obj.OwnerReferences = slices.DeleteFunc(obj.OwnerReferences, isOwner)
	})
}

// Claim restores the controller reference of an ownerless object of the release, so that the object can be pruned.
func (e *Engine) Claim(ctx context.Context, owner Owner, ref object.Ref) error {
	return e.updateOwnerReferences(ctx, ref, func(obj *metav1.PartialObjectMetadata) {
		if needsOwnerReference(owner, obj) {
			controller := metav1.NewControllerRef(owner.Object, owner.GVK)
			obj.OwnerReferences = append(obj.OwnerReferences, *controller)
		}
	})
}

// needsOwnerReference reports whether an object belongs to the owner's release and has no controller.
// Objects that must outlive their owner, such as PersistentVolumeClaims, never need a reference.
func needsOwnerReference(owner Owner, obj *metav1.PartialObjectMetadata) bool {
	release, _ := releaseLabels(obj)
	if release != owner.Release || obj.Namespace != owner.Release.Namespace {
		return false
	}

	_, isProtected := protectedBy(owner, obj)
	return !isProtected && metav1.GetControllerOf(obj) == nil
}

// ownerEdit adds an owner reference to an object or removes one.
type ownerEdit func(obj *metav1.PartialObjectMetadata)

// updateOwnerReferences applies an edit to a live object, and retries after a conflict.
// It succeeds if the object or its kind does not exist.
func (e *Engine) updateOwnerReferences(ctx context.Context, ref object.Ref, edit ownerEdit) error {
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}

	var err error
	for range attempts {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if err = e.Client.Get(ctx, key, live); err != nil {
			break
		}
		live.SetGroupVersionKind(ref.GVK) // Get may overwrite the kind, which Patch needs.

		edited := live.DeepCopy()
		edit(edited)
		if len(edited.OwnerReferences) == len(live.OwnerReferences) {
			return nil
		}

		patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
		err = e.Client.Patch(ctx, edited, patch, client.FieldOwner(e.Manager))
		if !apierrors.IsConflict(err) {
			break
		}
	}

	if err == nil || apierrors.IsNotFound(err) || notServed(err) {
		return nil
	}
	return fmt.Errorf("change the owner of %s: %w", ref, err)
}
