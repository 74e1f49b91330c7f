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

// Dependents returns the namespaced objects of a release that the owner controls, and those that it
// would control but does not: an orphaning deletion or a restore removed their owner reference.
// Beside an error it returns what could be listed.
func (e *Engine) Dependents(
	ctx context.Context,
	owner Owner,
	kinds []string,
) (controlled, ownerless []object.Ref, err error) {
	p := &pruning{engine: e, owner: owner, scopes: newScopes(e.Client.RESTMapper())}
	for _, kind := range kinds {
		gvk, ok := object.ParseKind(kind)
		if !ok {
			continue
		}
		if namespaced, unknown := p.scopes.namespaced(gvk); unknown == nil && !namespaced {
			continue
		}

		objects, listErr := p.list(ctx, gvk.GroupKind())
		err = errors.Join(err, listErr)
		for _, f := range objects {
			switch {
			case metav1.IsControlledBy(f, owner.Object):
				controlled = append(controlled, refOf(f))
			case lacksOwner(owner, f.PartialObjectMetadata):
				ownerless = append(ownerless, refOf(f))
			}
		}
	}

	return controlled, ownerless, err
}

func lacksOwner(owner Owner, m *metav1.PartialObjectMetadata) bool {
	labelled, _ := releaseLabels(m)
	_, kept := protectedBy(owner, m)
	return labelled == owner.Release && m.Namespace == owner.Release.Namespace && !kept &&
		metav1.GetControllerOf(m) == nil
}

// Disown removes the reference to the owner from an object, so that the garbage collector leaves it.
func (e *Engine) Disown(ctx context.Context, owner Owner, ref object.Ref) error {
	return e.changeOwners(ctx, ref, func(m *metav1.PartialObjectMetadata) {
		m.OwnerReferences = slices.DeleteFunc(m.OwnerReferences, func(r metav1.OwnerReference) bool {
			return r.UID == owner.Object.GetUID()
		})
	})
}

// Claim makes the owner the controller of an object that has its release labels and no controller,
// so that it can be pruned.
func (e *Engine) Claim(ctx context.Context, owner Owner, ref object.Ref) error {
	return e.changeOwners(ctx, ref, func(m *metav1.PartialObjectMetadata) {
		if lacksOwner(owner, m) {
			m.OwnerReferences = append(m.OwnerReferences, *metav1.NewControllerRef(owner.Object, owner.GVK))
		}
	})
}

// changeOwners adds or removes an owner reference. An object that does not exist needs neither.
func (e *Engine) changeOwners(ctx context.Context, ref object.Ref, change func(*metav1.PartialObjectMetadata)) error {
	var err error
	for range attempts {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if err = e.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
			break
		}

		live.SetGroupVersionKind(ref.GVK)
		changed := live.DeepCopy()
		change(changed)
		if len(changed.OwnerReferences) == len(live.OwnerReferences) {
			return nil
		}

		err = e.Client.Patch(
			ctx,
			changed,
			client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(e.Manager),
		)
		if !apierrors.IsConflict(err) {
			break
		}
	}

	if client.IgnoreNotFound(err) == nil || notServed(err) {
		return nil
	}

	return fmt.Errorf("change the owner of %s: %w", ref, err)
}
