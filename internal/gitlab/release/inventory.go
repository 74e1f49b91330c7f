package release

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/inventory"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// readInventory reads the ConfigMap from which a re-created or restored resource learns what to
// prune. Its owner reference shows how the resource is being deleted: the garbage collector removes
// it for an orphaning deletion, and unlike those of applied objects no reconcile that is still
// under way puts it back.
func (r Reader) readInventory(ctx context.Context, of object.ReleaseKey) (*corev1.ConfigMap, error) {
	return r.ReadRecord(ctx, of.Namespace, inventory.Name(of))
}

// Inventory returns the objects on record for the release, also by the resource that this one was
// restored from. During an upgrade they include those that were pruned.
func (r Reader) Inventory(ctx context.Context, inst Instance) ([]object.Ref, error) {
	live, err := r.readInventory(ctx, inst.Owner.Release)
	if err != nil || live.Labels[labelRecord] != inst.Owner.Release.Name {
		return nil, err
	}
	return inventory.Parse(live), nil
}

// writeInventory lists the objects that are about to be applied. It returns the kinds of the
// objects that it took from a predecessor.
func (e *Engine) writeInventory(ctx context.Context, inst Instance, req AttemptRequest) ([]string, error) {
	live, err := e.Reader().readInventory(ctx, inst.Owner.Release)
	if err != nil {
		return nil, err
	}
	if err := CheckRecord(live, inst.Owner.Release); err != nil {
		return nil, err
	}

	objects := req.Selection.pick(req.Rendering.Objects)
	applied := slices.DeleteFunc(RefsOf(objects), func(ref object.Ref) bool {
		return object.IsRBAC(ref.GVK) || object.IsDefinition(ref.GVK)
	})
	listed := slices.Concat(applied, req.Selection.Postponed)
	earlier := inventory.Parse(live)
	if req.Target.Part != "" {
		listed = append(listed, earlier...) // An upgrade prunes at its end.
	}

	next := live.DeepCopy()
	next.Data = inventory.Data(listed)
	if metav1.IsControlledBy(live, inst.Object) {
		if maps.Equal(live.Data, next.Data) {
			return nil, nil
		}
		return nil, e.WriteRecord(ctx, inst.Owner.Release, live, next)
	}

	return e.takeInventory(ctx, inst, live, next, slices.DeleteFunc(earlier, func(old object.Ref) bool {
		return slices.ContainsFunc(applied, func(ref object.Ref) bool {
			return ref.GVK == old.GVK && ref.Name == old.Name
		})
	}))
}

// takeInventory makes the resource the owner of the inventory, and of what a predecessor left that
// this pass does not apply.
func (e *Engine) takeInventory(
	ctx context.Context,
	inst Instance,
	live, next *corev1.ConfigMap,
	left []object.Ref,
) (kinds []string, err error) {
	engine, err := e.applier(inst.Owner)
	if err != nil {
		return kinds, err
	}
	if err := e.checkAlive(ctx, inst.Owner); err != nil {
		return kinds, err
	}

	for _, ref := range left {
		switch err := engine.Claim(ctx, inst.Owner, ref); {
		case err == nil:
			kinds = append(kinds, object.KindKey(ref.GVK))
		case !apierrors.IsForbidden(err): // What we may not read, we never applied.
			return kinds, err
		}
	}

	next.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(inst.Object, inst.Owner.GVK)}
	if err := e.WriteRecord(ctx, inst.Owner.Release, live, next); err != nil {
		return kinds, err
	}

	// A deletion that began meanwhile may have been through with orphaning before the reference was there.
	return kinds, e.checkAlive(ctx, inst.Owner)
}

// checkAlive returns errGone unless the API server has the owner and it is not being deleted.
func (e *Engine) checkAlive(ctx context.Context, owner apply.Owner) error {
	live, err := e.Reader().metadataOf(ctx, object.Ref{
		GVK:       owner.GVK,
		Namespace: owner.Release.Namespace,
		Name:      owner.Object.GetName(),
	})
	if err == nil && (live.UID != owner.Object.GetUID() || live.DeletionTimestamp != nil) {
		return errGone
	}
	return err
}

// RefsOf returns the identities of objects.
func RefsOf(objects []*unstructured.Unstructured) []object.Ref {
	out := make([]object.Ref, len(objects))
	for i, o := range objects {
		out[i] = object.RefOf(o)
	}
	return out
}
