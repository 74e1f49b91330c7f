// Package wake requeues a resource when an object that its last reconcile read changes, such as a Secret or a
// referenced Project.
//
// A reconcile starts with [Tracker.Begin] and calls [On] before each read. [Tracker.Changed] then enqueues the readers
// of an object. Dependencies are recorded where they are read, so no kind has to list its references a second time.
package wake

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// Secret is the Kind in the Key of a Secret.
const Secret = "Secret"

// Key identifies an object in the cluster.
type Key struct {
	Kind      string
	Namespace string
	Name      string
}

// Tracker records the objects on which each resource depends.
// It is safe for concurrent use. A nil Tracker is valid, and enqueues nothing.
type Tracker struct {
	mu sync.Mutex
	// enqueueByKind holds, for each kind, the function that adds a request to its controller's work queue.
	enqueueByKind map[string]func(reconcile.Request)
	// dependents maps an object to the set of resources that have read it.
	dependents map[Key]map[Key]bool
	// dependencies is the reverse index. It maps a resource to the objects that its last reconcile has read.
	dependencies map[Key][]Key
	// unseenSecrets maps a resource to the names of the Secrets that were written for it and are not in the cache yet.
	unseenSecrets map[Key]map[string]bool

	// secrets is the cache of WatchSecrets, or nil.
	secrets client.Reader
	// secretsSynced reports whether that cache is filled.
	secretsSynced func() bool
}

// NewTracker returns an empty Tracker.
func NewTracker() *Tracker {
	return &Tracker{
		enqueueByKind: map[string]func(reconcile.Request){},
		dependents:    map[Key]map[Key]bool{},
		dependencies:  map[Key][]Key{},
		unseenSecrets: map[Key]map[string]bool{},
	}
}

// Source returns the event source that the controller of a kind must watch to receive the tracker's requests.
func (t *Tracker) Source(kind string) source.Source {
	return source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		if t == nil {
			return nil
		}

		t.mu.Lock()
		defer t.mu.Unlock()

		t.enqueueByKind[kind] = queue.Add
		return nil
	})
}

// recorderKey is the context key of the function that records a dependency of the current reconcile.
type recorderKey struct{}

// Begin starts tracking a reconcile. It forgets the resource's previous dependencies, and returns a context in which
// On records the new ones.
func (t *Tracker) Begin(ctx context.Context, resource Key) context.Context {
	if t == nil {
		return ctx
	}
	ctx = context.WithValue(ctx, trackerKey{}, t)

	t.clearDependencies(resource)

	record := func(dependency Key) { t.addDependency(resource, dependency) }
	return context.WithValue(ctx, recorderKey{}, record)
}

// On records that the current reconcile depends on an object. Call it before reading the object, so that no change
// is missed. It does nothing unless ctx comes from Begin.
func On(ctx context.Context, dependency Key) {
	if record, ok := ctx.Value(recorderKey{}).(func(Key)); ok {
		record(dependency)
	}
}

// Changed enqueues every resource that depends on the changed object.
func (t *Tracker) Changed(dependency Key) {
	if t == nil {
		return
	}

	// Copy the set, because Enqueue takes the lock itself.
	t.mu.Lock()
	resources := slices.Collect(maps.Keys(t.dependents[dependency]))
	t.mu.Unlock()

	for _, resource := range resources {
		t.Enqueue(resource)
	}
}

// Enqueue requests a reconcile of the resource. It does nothing if the controller of its kind has not started.
func (t *Tracker) Enqueue(resource Key) {
	if t == nil {
		return
	}

	t.mu.Lock()
	enqueue := t.enqueueByKind[resource.Kind]
	t.mu.Unlock()

	if enqueue != nil {
		name := types.NamespacedName{Namespace: resource.Namespace, Name: resource.Name}
		enqueue(reconcile.Request{NamespacedName: name})
	}
}

func (t *Tracker) addDependency(resource, dependency Key) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.dependents[dependency] == nil {
		t.dependents[dependency] = map[Key]bool{}
	}
	t.dependents[dependency][resource] = true
	t.dependencies[resource] = append(t.dependencies[resource], dependency)
}

func (t *Tracker) clearDependencies(resource Key) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, dependency := range t.dependencies[resource] {
		delete(t.dependents[dependency], resource)
		if len(t.dependents[dependency]) == 0 {
			delete(t.dependents, dependency)
		}
	}
	delete(t.dependencies, resource)
}
