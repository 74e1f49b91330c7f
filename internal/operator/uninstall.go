package operator

import (
	"context"
	"fmt"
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
)

// RemoveFinalizers prepares the cluster for a time without the operator: it stops the Deployment that reconciles, which would
// set the finalizers again, and removes them from all resources. What runs keeps running, and a person who deletes a resource or
// its namespace does not wait for an operator.
func RemoveFinalizers(ctx context.Context, config *rest.Config, namespace string) error {
	c, err := client.New(config, client.Options{})
	if err != nil {
		return fmt.Errorf("build a client: %w", err)
	}
	if err := stopReconcilers(ctx, c, namespace); err != nil {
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

// stopReconcilers scales the Deployment to zero and waits until the last of its pods is gone.
func stopReconcilers(ctx context.Context, c client.Client, namespace string) error {
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: managerDeployment}}
	err := c.Patch(ctx, deployment, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`)))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("stop the Deployment %s: %w", managerDeployment, err)
	}
	err = wait.PollUntilContextTimeout(ctx, time.Second, stopTimeout, true, func(ctx context.Context) (bool, error) {
		var pods corev1.PodList
		err := c.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{"app.kubernetes.io/name": managerLabel})
		return len(pods.Items) == 0, err //nolint:wrapcheck // wrapped below
	})
	if err != nil {
		return fmt.Errorf("wait for the pods of the Deployment %s to end: %w", managerDeployment, err)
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
