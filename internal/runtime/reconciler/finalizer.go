package reconciler

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// EnsureFinalizer sets the finalizer in the pass that first sees a resource: setting it moves no generation, so there may be
// no second one. Again says that the resource was read too long ago and has to be read again.
func EnsureFinalizer(ctx context.Context, c client.Client, o client.Object, finalizer string) (again bool, err error) {
	if controllerutil.ContainsFinalizer(o, finalizer) {
		return false, nil // This is every pass but the first, and a copy of a large resource costs.
	}
	before := o.DeepCopyObject().(client.Object) //nolint:forcetypeassert // the copy of an object is one
	controllerutil.AddFinalizer(o, finalizer)
	err = c.Patch(ctx, o, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if apierrors.IsConflict(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("set the finalizer of %s: %w", client.ObjectKeyFromObject(o), err)
	}
	return false, nil
}

// RemoveFinalizer lets a resource go that is being deleted.
func RemoveFinalizer(ctx context.Context, c client.Client, o client.Object, finalizer string) error {
	before := o.DeepCopyObject().(client.Object) //nolint:forcetypeassert // the copy of an object is one
	if !controllerutil.RemoveFinalizer(o, finalizer) {
		return nil
	}
	err := c.Patch(ctx, o, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("remove the finalizer of %s: %w", client.ObjectKeyFromObject(o), err)
	}
	return nil
}
