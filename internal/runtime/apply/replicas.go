package apply

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// replicasManager is added to the name of the field manager that holds the replicas of a workload for its autoscaler.
const replicasManager = "-replicas"

// autoscaled returns the workloads whose replicas an autoscaler sets, one of the given objects or one that is in the
// owner's namespace already. Where those may not be listed, only the given ones count.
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
	if apierrors.IsForbidden(err) {
		return targets, nil
	}
	return targets, err
}

// Autoscalers returns the HorizontalPodAutoscalers and KEDA's ScaledObjects of a namespace. With an error, it returns those
// that it has read until then.
func Autoscalers(ctx context.Context, c client.Reader, namespace string) ([]*unstructured.Unstructured, error) {
	var found []*unstructured.Unstructured
	for _, gvk := range []schema.GroupVersionKind{
		{Group: "autoscaling", Version: "v2", Kind: "HorizontalPodAutoscaler"}, {Group: "keda.sh", Version: "v1alpha1", Kind: "ScaledObject"},
	} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		err := c.List(ctx, list, client.InNamespace(namespace))
		if err != nil && !notServed(err) && !apierrors.IsNotFound(err) {
			return found, fmt.Errorf("list every %s: %w", gvk.Kind, err)
		}
		for i := range list.Items {
			found = append(found, &list.Items[i])
		}
	}
	return found, nil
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
