package lifecycle

import (
	"context"
	"fmt"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/refs"
)

// Registrable is a kind without its types, for the table of all kinds.
type Registrable interface {
	// Setup adds the reconciler of the kind to a manager.
	Setup(ctx context.Context, mgr manager.Manager, settings Settings, concurrency int) error
	// Reconciler returns what looks after resources of the kind.
	Reconciler(settings Settings) reconcile.Reconciler
	// Plan tells what a reconcile of a resource would do.
	Plan(ctx context.Context, settings Settings, key client.ObjectKey, statusUnknown bool) Planned
	// IndexKeys returns the keys by which WithAnyKey finds a resource.
	IndexKeys(resource client.Object) []string
	// Workers returns how many resources of the kind are reconciled at once.
	Workers(concurrency int) int
	// KindName is the kind.
	KindName() string
}

// KindName is the kind.
func (k Kind[P, R]) KindName() string { return k.Name }

// Reconciler returns what looks after resources of the kind.
func (k Kind[P, R]) Reconciler(settings Settings) reconcile.Reconciler {
	return &Reconciler[P, R]{Settings: settings, Kind: k}
}

// Setup adds the reconciler of the kind to a manager. A resource is woken by its connection, by what it refers to, and by the annotation that binds it
// to another one.
func (k Kind[P, R]) Setup(ctx context.Context, mgr manager.Manager, settings Settings, concurrency int) error {
	settings.Concurrency = concurrency
	r := &Reconciler[P, R]{Settings: settings, Kind: k}
	if err := mgr.GetFieldIndexer().IndexField(ctx, k.New(), connectionIndex, r.connectionOf); err != nil {
		return fmt.Errorf("index each %s by its connection: %w", k.Name, err)
	}
	connectionChanged := builder.WithPredicates(predicate.Or(refs.SpecChanged(), connection.UnusedChanged()))
	err := builder.ControllerManagedBy(mgr).
		Named("harbor-"+strings.ToLower(k.Name)).
		For(k.New(), builder.WithPredicates(predicate.Or[client.Object](refs.SpecChanged(), predicate.AnnotationChangedPredicate{}, statusLost()))).
		Watches(&v1alpha1.HarborConnection{}, handler.EnqueueRequestsFromMapFunc(r.dependents), connectionChanged).
		Watches(&v1alpha1.ClusterHarborConnection{}, handler.EnqueueRequestsFromMapFunc(r.dependents), connectionChanged).
		Watches(k.New(), handler.EnqueueRequestsFromMapFunc(r.wakeChildren), builder.WithPredicates(refs.FieldsChanged(remoteIdentity))).
		Watches(k.New(), handler.EnqueueRequestsFromMapFunc(r.wakeRivals)).
		WatchesRawSource(settings.Wake.Source(k.Name)).
		WithOptions(refs.Options(k.Workers(concurrency), reconciler.FirstRetry, reconciler.Interval, nil)).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build the %s controller: %w", k.Name, err)
	}
	return nil
}

// statusLost lets through a resource whose status was erased.
func statusLost() predicate.Predicate {
	reported := func(o client.Object) bool {
		resource, ok := o.(Managed)
		return ok && len(resource.GetHarborStatus().Conditions) > 0
	}
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return reported(e.ObjectOld) && !reported(e.ObjectNew) }}
}

// remoteIdentity is what other resources take from the status of one they refer to.
func remoteIdentity(o runtime.Object) any {
	resource, ok := o.(Managed)
	if !ok {
		return nil
	}
	return []any{resource.GetRemoteID(), ownershipOf(resource).Fingerprint, resource.GetHarborStatus().ResolvedHarborConnection}
}

// wakeChildren enqueues the resources that refer to one, each in the queue of its own kind.
func (r *Reconciler[P, R]) wakeChildren(_ context.Context, o client.Object) []reconcile.Request {
	r.Wake.Changed(wake.Key{Kind: r.Kind.Name, Namespace: o.GetNamespace(), Name: o.GetName()})
	return nil
}

// connectionIndex finds resources by the NAMESPACE/NAME of the connection in their spec or status. A ClusterHarborConnection has an empty namespace.
const connectionIndex = "spec.harborConnectionRef"

func (r *Reconciler[P, R]) connectionOf(o client.Object) []string {
	resource, ok := o.(P)
	if !ok {
		return nil
	}
	var keys []string
	if bound := resource.GetHarborStatus().ResolvedHarborConnection; bound != nil {
		keys = append(keys, bound.Namespace+"/"+bound.Name)
	}
	switch ref := resource.GetPolicy().Harbor.HarborConnectionRef; {
	case r.Connections.Forced != "":
		return append(keys, "/"+r.Connections.Forced)
	case ref == nil:
		return keys
	case ref.Kind == v1alpha1.KindClusterHarborConnection:
		return append(keys, "/"+ref.Name)
	default:
		return append(keys, o.GetNamespace()+"/"+ref.Name)
	}
}

// dependents are the resources that use a connection.
func (r *Reconciler[P, R]) dependents(ctx context.Context, o client.Object) []reconcile.Request {
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, client.MatchingFields{connectionIndex: o.GetNamespace() + "/" + o.GetName()}); err != nil {
		return nil // Each is looked at again in half a minute while it waits for its connection.
	}
	var out []reconcile.Request
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		if resource, ok := item.(P); ok {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(resource)})
		}
		return nil
	})
	return out
}
