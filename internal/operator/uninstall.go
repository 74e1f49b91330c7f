package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

const (
	// managerDeployment and managerLabel name the Deployment of the chart that reconciles, and its pods.
	managerDeployment, managerLabel = "portcullis-manager", "portcullis"
	// stopTimeout is how long its pods may take to end. They get 30 seconds before they are killed.
	stopTimeout = time.Minute
	// restartTimeout fits into the 30 seconds that the pod of the uninstall gets when it is ended.
	restartTimeout = 20 * time.Second
	// uninstallOwner is the field manager that scales the Deployment.
	uninstallOwner = "portcullis-uninstall"
)

// RemoveFinalizers prepares the cluster for a time without the operator: it stops the Deployment that reconciles, which would
// set the finalizers again, and removes them from all resources. What runs keeps running, and a person who deletes a resource or
// its namespace does not wait for an operator. If it fails, it starts the Deployment again.
func RemoveFinalizers(ctx context.Context, config *rest.Config, namespace string) error {
	c, err := client.New(config, client.Options{})
	if err != nil {
		return fmt.Errorf("build a client: %w", err)
	}
	deployment, err := readManager(ctx, c, namespace)
	if apierrors.IsNotFound(err) {
		return releaseResources(ctx, c, namespace)
	}
	if err != nil {
		return err
	}
	if err = scaleManager(ctx, c, namespace, 0); err == nil {
		err = releaseResources(ctx, c, namespace)
	}
	if err == nil {
		return nil
	}
	// The failure may be that this pod is being ended.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), restartTimeout)
	defer cancel()
	replicas := *deployment.Spec.Replicas
	if failure := scaleManager(ctx, c, namespace, replicas); failure != nil {
		return errors.Join(err, failure)
	}
	return fmt.Errorf("%w; the Deployment %s is back at %d replicas", err, managerDeployment, replicas)
}

// releaseResources removes the finalizers of all kinds, once no reconciler runs.
func releaseResources(ctx context.Context, c client.Client, namespace string) error {
	if err := awaitStop(ctx, c, namespace); err != nil {
		return err
	}
	finalizers := gitlabFinalizers()
	for _, kind := range v1alpha1.Kinds() {
		finalizers[kind] = v1alpha1.Finalizer
	}
	for kind, finalizer := range finalizers {
		if err := removeFinalizers(ctx, c, kind, finalizer); err != nil {
			return err
		}
	}
	return nil
}

// readManager returns the Deployment that reconciles. It sends an empty patch, the one verb that every installation has on it.
func readManager(ctx context.Context, c client.Client, namespace string) (*appsv1.Deployment, error) {
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: managerDeployment}}
	if err := c.Patch(ctx, deployment, client.RawPatch(types.MergePatchType, []byte("{}"))); err != nil {
		return nil, fmt.Errorf("read the Deployment %s: %w", managerDeployment, err)
	}
	return deployment, nil
}

// scaleManager sets the replicas and leaves them without an owner. Helm 4 and kubectl apply on the server, and would report a
// conflict with this program when they next set them.
func scaleManager(ctx context.Context, c client.Client, namespace string, replicas int32) error {
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: managerDeployment}}
	scale := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas))
	if err := c.Patch(ctx, deployment, scale, client.FieldOwner(uninstallOwner)); err != nil {
		return fmt.Errorf("scale the Deployment %s to %d: %w", managerDeployment, replicas, err)
	}
	// The Deployment's status changes several times meanwhile.
	err := retry.RetryOnConflict(wait.Backoff{Steps: 50, Duration: 100 * time.Millisecond}, func() error {
		live, err := readManager(ctx, c, namespace)
		if err != nil {
			return err
		}
		disowned := live.DeepCopy()
		disowned.ManagedFields = slices.DeleteFunc(disowned.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == uninstallOwner })
		return c.Patch(ctx, disowned, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
	})
	if err != nil {
		return fmt.Errorf("give up the replicas of the Deployment %s: %w", managerDeployment, err)
	}
	return nil
}

// awaitStop waits until no pod of the Deployment runs. One that has ended, such as an evicted one, stays until it is collected.
func awaitStop(ctx context.Context, c client.Client, namespace string) error {
	var running []string
	err := wait.PollUntilContextTimeout(ctx, time.Second, stopTimeout, true, func(ctx context.Context) (bool, error) {
		var pods corev1.PodList
		if err := c.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{"app.kubernetes.io/name": managerLabel}); err != nil {
			return false, err //nolint:wrapcheck // wrapped below
		}
		running = nil
		for _, pod := range pods.Items {
			if pod.Status.Phase != corev1.PodFailed && pod.Status.Phase != corev1.PodSucceeded {
				running = append(running, pod.Name)
			}
		}
		return len(running) == 0, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the pods %q of the Deployment %s to end: %w", running, managerDeployment, err)
	}
	return nil
}

// removeFinalizers leaves a cluster alone that no longer has the definition.
func removeFinalizers(ctx context.Context, c client.Client, kind schema.GroupVersionKind, finalizer string) error {
	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	err := c.List(ctx, &list)
	if apierrors.IsForbidden(err) {
		// Its definition outlived an installation with these kinds; this one has no role for them and set no finalizer.
		logf.FromContext(ctx).Info("left the resources of a kind alone that this installation has no role for", "kind", kind.Kind)
		return nil
	}
	if err != nil && !apimeta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
		return fmt.Errorf("list the resources of kind %s: %w", kind.Kind, err)
	}
	for i := range list.Items {
		o := &list.Items[i]
		o.SetGroupVersionKind(kind)
		err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
			if err := c.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return client.IgnoreNotFound(err)
			}
			return reconciler.RemoveFinalizer(ctx, c, o, finalizer)
		})
		if err != nil {
			return fmt.Errorf("let %s %s go: %w", kind.Kind, client.ObjectKeyFromObject(o), err)
		}
		logf.FromContext(ctx).Info("removed the finalizer", "kind", kind.Kind, "namespace", o.Namespace, "name", o.Name)
	}
	return nil
}
