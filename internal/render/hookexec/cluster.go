package hookexec

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// read returns the live object of a hook, and nil when there is none.
func (x executor) read(ctx context.Context, s step) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(s.ref.GVK)
	err := x.client.Get(ctx, client.ObjectKey{Namespace: s.ref.Namespace, Name: s.ref.Name}, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read hook %s: %w", s.ref, err)
	}
	return live, nil
}

// remove deletes exactly the object that was looked at. One that is being deleted already, or is gone, is fine.
//
// What runs pods is deleted in the foreground: its name is free only when its pods are gone, so the pods of two runs
// never work side by side. Nothing hangs on the others.
func (x executor) remove(ctx context.Context, live *unstructured.Unstructured) error {
	if live.GetDeletionTimestamp() != nil {
		return nil
	}
	propagation := metav1.DeletePropagationBackground
	if g := live.GroupVersionKind().Group; g == "batch" || g == "apps" {
		propagation = metav1.DeletePropagationForeground
	}
	uid, version := live.GetUID(), live.GetResourceVersion()
	err := x.client.Delete(ctx, live, client.PropagationPolicy(propagation),
		client.Preconditions{UID: &uid, ResourceVersion: &version})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete hook %s: %w", object.RefOf(live), err)
	}
	return nil
}

// removeOwn deletes the live object of a hook if this very run created it and nothing protects it.
func (x executor) removeOwn(ctx context.Context, s step) error {
	live, err := x.read(ctx, s)
	if err != nil || live == nil {
		return err
	}
	if !x.run.ours(live) || live.GetAnnotations()[object.AnnotationHookRun] != x.run.Token || object.Kept(live) {
		return nil
	}
	return x.remove(ctx, live)
}

// cause says what holds up a hook, as far as the caller knows how to find out.
func (x executor) cause(ctx context.Context, live *unstructured.Unstructured) string {
	if gvk := live.GroupVersionKind(); x.run.Cause == nil || !isJob(gvk) && !isPod(gvk) {
		return ""
	}
	return x.run.Cause(ctx, live)
}

// judgeJob judges a hook by its main container, and stops the sidecars that outlive it.
func (x executor) judgeJob(ctx context.Context, live *unstructured.Unstructured) (readiness.JobResult, error) {
	var pods corev1.PodList
	if state, _ := readiness.CheckJob(live); state != readiness.Complete {
		// Where the pods cannot be read, the Job's own conditions decide.
		_ = x.client.List(ctx, &pods, client.InNamespace(live.GetNamespace()), client.MatchingLabels{batchv1.ControllerUidLabel: string(live.GetUID())})
	}
	result := readiness.JudgeJob(live, pods.Items)
	if result.Stop == nil {
		return result, nil
	}
	if err := x.client.Patch(ctx, live, client.RawPatch(types.MergePatchType, result.Stop), client.FieldOwner(x.run.Manager)); err != nil {
		return result, fmt.Errorf("stop the sidecars of hook %s: %w", object.RefOf(live), err)
	}
	return result, nil
}
