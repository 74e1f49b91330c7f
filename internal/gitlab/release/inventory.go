package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// The inventory is a ConfigMap that lists the objects of a release, one "apiVersion/Kind name" a line. A re-created or restored
// resource learns from it what to prune. Its owner reference shows how the resource is being deleted: the garbage collector
// removes it for an orphaning deletion, and unlike those of applied objects no reconcile that is still under way puts it back.
const (
	inventoryKey = "objects"
	// maxInventory keeps the ConfigMap below its size limit.
	maxInventory = 2000
)

func (e *Engine) readInventory(ctx context.Context, of object.ReleaseKey) (*corev1.ConfigMap, error) {
	return e.ReadRecord(ctx, of.Namespace, of.Name+"-"+of.Kind+"-inventory")
}

// Inventory returns the objects on record for the release, also by the resource that this one was restored from. During an upgrade
// they include those that were pruned.
func (e *Engine) Inventory(ctx context.Context, p *Pass) ([]object.Ref, error) {
	inventory, err := e.readInventory(ctx, p.Owner.Release)
	if err != nil || inventory.Labels[labelRecord] != p.Owner.Release.Name {
		return nil, err
	}
	return parseInventory(inventory), nil
}

// writeInventory lists the objects that the pass is about to apply.
func (e *Engine) writeInventory(ctx context.Context, p *Pass, objects []*unstructured.Unstructured) error {
	live, err := e.readInventory(ctx, p.Owner.Release)
	if err != nil {
		return err
	}
	if err := CheckRecord(live, p.Owner.Release); err != nil {
		return err
	}
	if p.Pick != nil {
		objects = p.Pick(objects)
	}
	applied := slices.DeleteFunc(RefsOf(objects), func(ref object.Ref) bool { return object.IsRBAC(ref.GVK) || object.IsDefinition(ref.GVK) })
	listed, earlier := slices.Concat(applied, p.Keep), parseInventory(live)
	if p.Part != "" {
		listed = append(listed, earlier...) // An upgrade prunes at its end.
	}
	next := live.DeepCopy()
	next.Data = map[string]string{inventoryKey: formatInventory(listed)}
	if metav1.IsControlledBy(live, p.Object) {
		if maps.Equal(live.Data, next.Data) {
			return nil
		}
		return e.WriteRecord(ctx, p.Owner.Release, live, next)
	}
	return e.takeInventory(ctx, p, live, next, slices.DeleteFunc(earlier, func(old object.Ref) bool {
		return slices.ContainsFunc(applied, func(ref object.Ref) bool { return ref.GVK == old.GVK && ref.Name == old.Name })
	}))
}

// takeInventory makes the resource the owner of the inventory, and of what a predecessor left that this pass does not apply.
func (e *Engine) takeInventory(ctx context.Context, p *Pass, live, next *corev1.ConfigMap, left []object.Ref) error {
	engine, err := e.applier(p.Owner)
	if err != nil {
		return err
	}
	if err := e.checkAlive(ctx, p.Owner); err != nil {
		return err
	}
	for _, ref := range left {
		switch err := engine.Claim(ctx, p.Owner, ref); {
		case err == nil:
			p.NewStatus.RenderedKinds = union(p.NewStatus.RenderedKinds, []string{object.KindKey(ref.GVK)})
		case !apierrors.IsForbidden(err): // What we may not read, we never applied.
			return err
		}
	}
	next.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(p.Object, p.Owner.GVK)}
	if err := e.WriteRecord(ctx, p.Owner.Release, live, next); err != nil {
		return err
	}
	// A deletion that began meanwhile may have been through with orphaning before the reference was there.
	return e.checkAlive(ctx, p.Owner)
}

// checkAlive returns ErrGone unless the API server has the owner and it is not being deleted.
func (e *Engine) checkAlive(ctx context.Context, owner apply.Owner) error {
	live, err := e.metadataOf(ctx, object.Ref{GVK: owner.GVK, Namespace: owner.Release.Namespace, Name: owner.Object.GetName()})
	if err == nil && (live.UID != owner.Object.GetUID() || live.DeletionTimestamp != nil) {
		return ErrGone
	}
	return err
}

// metadataOf reads the metadata of an object live. It is empty where the object does not exist.
func (e *Engine) metadataOf(ctx context.Context, ref object.Ref) (*metav1.PartialObjectMetadata, error) {
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(ref.GVK)
	if err := e.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s: %w", ref, err)
	}
	return live, nil
}

// RefsOf returns the identities of objects.
func RefsOf(objects []*unstructured.Unstructured) []object.Ref {
	out := make([]object.Ref, len(objects))
	for i, o := range objects {
		out[i] = object.RefOf(o)
	}
	return out
}

func formatInventory(objects []object.Ref) string {
	lines := make([]string, len(objects))
	for i, ref := range objects {
		lines[i] = object.KindKey(ref.GVK) + " " + ref.Name + "\n"
	}
	lines = union(lines, nil)
	return strings.Join(lines[:min(len(lines), maxInventory)], "")
}

// parseInventory skips lines that name no object: the worst that follows is an object that is not pruned.
func parseInventory(inventory *corev1.ConfigMap) []object.Ref {
	var out []object.Ref
	for line := range strings.Lines(inventory.Data[inventoryKey]) {
		kind, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if gvk, ok := object.ParseKind(kind); ok && len(validation.IsDNS1123Subdomain(name)) == 0 && len(out) < maxInventory {
			out = append(out, object.Ref{GVK: gvk, Namespace: inventory.Namespace, Name: name})
		}
	}
	return out
}
