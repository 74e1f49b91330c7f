package lifecycle

import (
	"context"
	"fmt"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/refs"
)

// Registrable is a kind without its types, for the table of all kinds.
type Registrable interface {
	// Setup adds the reconciler of the kind to a manager.
	Setup(mgr manager.Manager, settings Settings, concurrency int) error
	// Reconciler returns what looks after resources of the kind.
	Reconciler(settings Settings) reconcile.Reconciler
	// KindName is the kind.
	KindName() string
}

// KindName is the kind.
func (k Kind[P, R]) KindName() string { return k.Name }

// Reconciler returns what looks after resources of the kind.
func (k Kind[P, R]) Reconciler(settings Settings) reconcile.Reconciler {
	return &Reconciler[P, R]{Settings: settings, Kind: k}
}

// Setup adds the reconciler of the kind to a manager. A resource is woken by its connection, and by the annotation that binds it
// to another one.
func (k Kind[P, R]) Setup(mgr manager.Manager, settings Settings, concurrency int) error {
	r := &Reconciler[P, R]{Settings: settings, Kind: k}
	err := builder.ControllerManagedBy(mgr).
		Named("harbor-"+strings.ToLower(k.Name)).
		For(k.New(), builder.WithPredicates(predicate.Or[client.Object](refs.SpecChanged(), predicate.AnnotationChangedPredicate{}))).
		Watches(&v1alpha1.HarborConnection{}, handler.EnqueueRequestsFromMapFunc(r.dependents), builder.WithPredicates(refs.SpecChanged())).
		Watches(&v1alpha1.ClusterHarborConnection{}, handler.EnqueueRequestsFromMapFunc(r.dependents), builder.WithPredicates(refs.SpecChanged())).
		WithOptions(refs.Options(concurrency, reconciler.FirstRetry, reconciler.Interval, nil)).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build the %s controller: %w", k.Name, err)
	}
	return nil
}

// dependents are the resources that use a connection.
func (r *Reconciler[P, R]) dependents(ctx context.Context, o client.Object) []reconcile.Request {
	_, shared := o.(*v1alpha1.ClusterHarborConnection)
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, client.InNamespace(o.GetNamespace())); err != nil {
		return nil // Each is looked at again in half a minute while it waits for its connection.
	}
	var out []reconcile.Request
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		resource, ok := item.(P)
		if !ok {
			return nil
		}
		ref := resource.GetPolicy().Harbor.HarborConnectionRef
		forced := shared && o.GetName() == r.Connections.Forced
		if forced || ref != nil && ref.Name == o.GetName() && (ref.Kind == v1alpha1.KindClusterHarborConnection) == shared {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(resource)})
		}
		return nil
	})
	return out
}
