package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// replicasManager is added to the name of the field manager that holds the replicas of a workload for its autoscaler.
const replicasManager = "-replicas"

// autoscaled returns the workloads whose replicas an autoscaler sets, one of the given objects or one that is in the
// owner's namespace already. With an error there may be more.
func (e *Engine) autoscaled(ctx context.Context, owner Owner, objects []*unstructured.Unstructured) ([]object.Ref, error) {
	var targets []object.Ref
	add := func(autoscaler *unstructured.Unstructured) {
		if target, ok := object.ScaleTarget(autoscaler); ok {
			target.Namespace = owner.Release.Namespace
			targets = append(targets, target)
		}
	}
	if !slices.ContainsFunc(objects, hasReplicas) {
		return nil, nil
	}
	live, err := Autoscalers(ctx, e.Client, owner.Release.Namespace)
	for _, o := range slices.Concat(objects, live) {
		add(o)
	}
	return targets, err
}

// Autoscalers returns the HorizontalPodAutoscalers and KEDA's ScaledObjects of a namespace. With an error, it returns those
// of the other kind.
func Autoscalers(ctx context.Context, c client.Reader, namespace string) ([]*unstructured.Unstructured, error) {
	var found []*unstructured.Unstructured
	var unread error
	for _, gvk := range object.AutoscalerKinds() {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		err := c.List(ctx, list, client.InNamespace(namespace))
		if err != nil && !notServed(err) && !apierrors.IsNotFound(err) {
			unread = cmp.Or(unread, fmt.Errorf("list every %s: %w", gvk.Kind, err))
		}
		for i := range list.Items {
			found = append(found, &list.Items[i])
		}
	}
	return found, unread
}

// hasAutoscaler reports whether the replicas of a live workload are left alone. Where autoscalers may not be listed, a
// controller that has scaled the workload counts as one.
func (r request) hasAutoscaler(live *unstructured.Unstructured) bool {
	if r.autoscaled || !r.autoscalersUnknown {
		return r.autoscaled
	}
	return slices.ContainsFunc(live.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Subresource == "scale" && !strings.HasPrefix(entry.Manager, "kubectl")
	})
}

// isScalable reports whether the next apply of a workload would keep any number of replicas.
func (r request) isScalable(live *unstructured.Unstructured) bool {
	stated, _, _ := unstructured.NestedFieldNoCopy(r.Object, "spec", "replicas")
	return hasReplicas(live) && (stated == nil || r.hasAutoscaler(live))
}

// hasReplicas reports whether a workload is of a kind that autoscalers are for.
func hasReplicas(u *unstructured.Unstructured) bool {
	gvk := u.GroupVersionKind()
	return gvk.Group == "apps" && (gvk.Kind == "Deployment" || gvk.Kind == "StatefulSet")
}

// leaveReplicas takes the replicas out of what is sent of a workload, since its autoscaler sets them. A field that its only
// manager leaves out falls back to its default, so another manager takes over the live number first.
func (e *Engine) leaveReplicas(ctx context.Context, sent, live *unstructured.Unstructured) error {
	unstructured.RemoveNestedField(sent.Object, "spec", "replicas")
	replicas, found, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if !found || !applied(live, e.Manager).Has(fieldpath.MakePathOrDie("spec", "replicas")) {
		return nil
	}
	held := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"replicas": replicas}}}
	held.SetGroupVersionKind(sent.GroupVersionKind())
	held.SetNamespace(sent.GetNamespace())
	held.SetName(sent.GetName())
	held.SetUID(live.GetUID())
	// Without force: where the autoscaler has just set another number, the conflict leads to a new read.
	if err := e.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(held), client.FieldOwner(e.Manager+replicasManager)); err != nil {
		return fmt.Errorf("leave its replicas to the autoscaler: %w", err)
	}
	return nil
}
