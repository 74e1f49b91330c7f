package connection

import (
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// useInterval is how often a connection that is deleted looks whether it is still used.
const useInterval = 3 * time.Second

// finish lets a deleted connection go with the last resource that uses it: without it nothing can be deleted in Harbor.
func (r *Reconciler) finish(ctx context.Context, before, after client.Object) (ctrl.Result, error) {
	user, err := r.user(ctx, before)
	if err != nil {
		return ctrl.Result{}, err
	}
	if user == "" {
		if err := reconciler.RemoveFinalizer(ctx, r.Client, before, v1alpha1.Finalizer); err != nil {
			return ctrl.Result{}, fmt.Errorf("finish the deletion: %w", err)
		}
		r.Resolver.sessions.forget(string(before.GetUID()))
		r.Resolver.transports.forget(string(before.GetUID()))
		return ctrl.Result{}, nil
	}
	message := "this is deleted with the last resource that uses it; one is " + user +
		"; to keep that resource, name another connection in its spec.harborConnectionRef"
	o := outcome.Wait{Reason: v1alpha1.ReasonDeletionBlocked, Message: message, After: useInterval}
	status := statusOf(after)
	status.Conditions = condition.Summarise(status.Conditions, condition.Pass{Generation: after.GetGeneration(), Now: r.Now()}, condition.Summary{Outcome: o})
	_, result, err := reconciler.Report(ctx, r.Client, before, after, o, useInterval)
	return result, err
}

// user names a resource that is bound to a connection, empty for none.
func (r *Reconciler) user(ctx context.Context, connection client.Object) (string, error) {
	for _, kind := range v1alpha1.Kinds() {
		object, err := r.Client.Scheme().New(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err != nil {
			return "", fmt.Errorf("list the resources that use a connection: %w", err)
		}
		list, ok := object.(client.ObjectList)
		if !ok {
			continue
		}
		if err := r.Resolver.Cached.List(ctx, list, client.InNamespace(connection.GetNamespace())); err != nil {
			return "", fmt.Errorf("list the resources that use a connection: %w", err)
		}
		found := ""
		_ = apimeta.EachListItem(list, func(item runtime.Object) error {
			if o, is := item.(managed); is && bound(o, connection) {
				found = fmt.Sprintf("%s %s", kind.Kind, client.ObjectKeyFromObject(o))
			}
			return nil
		})
		if found != "" {
			return found, nil
		}
	}
	return "", nil
}

// managed is a resource with an object in Harbor.
type managed interface {
	client.Object
	GetHarborStatus() *v1alpha1.HarborStatus
}

// bound reports whether a resource began with a connection. One that is being deleted takes no new ones, so that nobody can hold it back.
func bound(o managed, connection client.Object) bool {
	to := o.GetHarborStatus().ResolvedHarborConnection
	return to != nil && to.UID == string(connection.GetUID())
}
