// Package wake reconciles a resource again when something changes that its last reconcile read: a Secret, or a referenced resource.
//
// Dependencies are recorded where they are read, so no kind has to list its references a second time.
package wake

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// Secret is the kind in the key of a Secret.
const Secret = "Secret"

// Key names an object in the cluster.
type Key struct{ Kind, Namespace, Name string }

// Tracker knows who depends on what. It is safe for concurrent use, and a nil Tracker wakes nothing.
type Tracker struct {
	mu           sync.Mutex
	queues       map[string]func(reconcile.Request)
	dependents   map[Key]map[Key]bool
	dependencies map[Key][]Key
}

// NewTracker returns a tracker without dependencies.
func NewTracker() *Tracker {
	return &Tracker{
		queues:       map[string]func(reconcile.Request){},
		dependents:   map[Key]map[Key]bool{},
		dependencies: map[Key][]Key{},
	}
}

// Source connects the controller of a kind.
func (t *Tracker) Source(kind string) source.Source {
	return source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		if t != nil {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.queues[kind] = queue.Add
		}
		return nil
	})
}

type contextKey struct{}

// Begin forgets the dependencies of a resource and returns the context in which On records the new ones.
func (t *Tracker) Begin(ctx context.Context, resource Key) context.Context {
	if t == nil {
		return ctx
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, dependency := range t.dependencies[resource] {
		delete(t.dependents[dependency], resource)
		if len(t.dependents[dependency]) == 0 {
			delete(t.dependents, dependency)
		}
	}
	delete(t.dependencies, resource)
	return context.WithValue(ctx, contextKey{}, func(dependency Key) { t.add(resource, dependency) })
}

func (t *Tracker) add(resource, dependency Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.dependents[dependency] == nil {
		t.dependents[dependency] = map[Key]bool{}
	}
	t.dependents[dependency][resource] = true
	t.dependencies[resource] = append(t.dependencies[resource], dependency)
}

// On records that the current reconcile depends on an object. Call it before reading the object, so
// that no change is missed.
func On(ctx context.Context, dependency Key) {
	if add, ok := ctx.Value(contextKey{}).(func(Key)); ok {
		add(dependency)
	}
}

// Changed enqueues the resources that depend on an object.
func (t *Tracker) Changed(dependency Key) {
	if t == nil {
		return
	}
	t.mu.Lock()
	resources := slices.Collect(maps.Keys(t.dependents[dependency]))
	t.mu.Unlock()
	for _, resource := range resources {
		t.Enqueue(resource)
	}
}

// Enqueue has a resource reconciled.
func (t *Tracker) Enqueue(resource Key) {
	if t == nil {
		return
	}
	t.mu.Lock()
	add := t.queues[resource.Kind]
	t.mu.Unlock()
	if add != nil {
		add(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: resource.Namespace, Name: resource.Name}})
	}
}
