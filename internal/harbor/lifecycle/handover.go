package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Departure describes a resource that is about to go, for a kind that has written more than its object.
type Departure[P Managed] struct {
	// Object is the resource.
	Object P
	// Successor names the resource of its namespace that gets its object. It is empty where the object was deleted.
	Successor string
	// Client reads live and writes; Cached reads resources of this group.
	Client client.Client
	Cached client.Reader
}

// canHandOver reports whether a resource has an object and the connection that it was reached with.
func (r *Reconciler[P, R]) canHandOver(ctx context.Context, o P) (connection.Connection, bool) {
	bound, ok := r.Connections.Bound(ctx, o.GetHarborStatus().ResolvedHarborConnection)
	return bound, ok && bound.Home != "" && r.Kind.Identity != nil && owns(o)
}

// succeeds reports whether next is old under another name. It must have the same ownership Secret,
// which means the same namespace, Harbor and location of the password. A record there grants
// nothing by itself: next still passes every check of its own connection and references.
func (r *Reconciler[P, R]) succeeds(ctx context.Context, old, next P) bool {
	if next.GetNamespace() != old.GetNamespace() || next.GetUID() == old.GetUID() ||
		next.GetDeletionTimestamp() != nil ||
		owns(next) {
		return false
	}
	if !r.sameName(ctx, old, next) || (r.Kind.Replaces != nil && r.Kind.Replaces(old, next)) ||
		!r.sameProject(ctx, old, next) {
		return false
	}
	bound, ok := r.canHandOver(ctx, old)
	theirs, allowed := r.Connections.Describe(ctx, next.GetNamespace(), next.GetPolicy().Harbor.HarborConnectionRef)
	return ok && allowed && r.store(next, theirs).Key() == r.store(old, bound).Key() &&
		(theirs.Administrative || r.Kind.Administrative == nil || !r.Kind.Administrative(next)) && !r.endangersOrphan(old, next, theirs)
}

// endangersOrphan reports whether next would come to delete an object that old leaves in Harbor,
// and that next may not adopt.
func (r *Reconciler[P, R]) endangersOrphan(old, next P, theirs connection.Connection) bool {
	if r.Kind.Keeps || old.GetPolicy().Deletion != v1alpha1.DeletionOrphan ||
		next.GetPolicy().Deletion != v1alpha1.DeletionDelete {
		return false
	}
	return cmp.Or(next.GetPolicy().Creation, r.CreationPolicy) == v1alpha1.CreationCreate ||
		(!theirs.Administrative && r.project(next) == "")
}

func (r *Reconciler[P, R]) sameName(ctx context.Context, old, next P) bool {
	return r.Kind.Identity(old) == r.Kind.Identity(next) ||
		(r.Kind.Names != nil && r.Kind.Names(ctx, r.Cached, next, ownershipOf(old).Fingerprint))
}

// sameProject compares by the name in Harbor, since the Project may have been renamed too.
func (r *Reconciler[P, R]) sameProject(ctx context.Context, old, next P) bool {
	if r.project(old) == "" || r.project(next) == "" {
		return r.project(old) == r.project(next)
	}
	key := projectKey(next)
	project := &v1alpha1.Project{}
	if r.Cached.Get(ctx, key, project) != nil {
		return key == projectKey(old) || key.Name == ownershipOf(old).Project
	}
	return project.HarborName() == cmp.Or(ownershipOf(old).Project, r.project(old))
}

func projectKey(o Managed) client.ObjectKey {
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(o) // It was decoded from JSON.
	ref := rules.ProjectOf(content)
	return client.ObjectKey{Namespace: cmp.Or(ref.Namespace, o.GetNamespace()), Name: ref.Name}
}

// successor names the oldest resource that waits for the object of a deleted one, empty for none.
func (r *Reconciler[P, R]) successor(ctx context.Context, old P) (string, error) {
	if _, ok := r.canHandOver(ctx, old); !ok {
		return "", nil
	}

	list := r.Kind.List()
	err := r.Cached.List(ctx, list, client.InNamespace(old.GetNamespace()), client.UnsafeDisableDeepCopy)
	if err != nil {
		return "", fmt.Errorf("list every %s: %w", r.Kind.Name, err)
	}

	var first P
	name := ""
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		if next, ok := item.(P); ok && r.succeeds(ctx, old, next) && (name == "" || before(next, first)) {
			first, name = next, next.GetName()
		}
		return nil
	})
	return name, nil
}

// handsOverTo reports whether a deleted resource has yet to hand its object to the resource of the pass.
func (r *Reconciler[P, R]) handsOverTo(ctx context.Context, old P, p *pass[P, R]) bool {
	return old.GetDeletionTimestamp() != nil && slices.Contains(old.GetFinalizers(), v1alpha1.Finalizer) &&
		r.succeeds(ctx, old, p.object)
}

// awaitSuccessor finds the successor of a deleted resource. Without one it waits for the grace
// period, since Argo CD prunes before it creates.
func (r *Reconciler[P, R]) awaitSuccessor(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	err := r.inherit(ctx, p)
	if err == nil {
		p.successor, err = r.successor(ctx, p.object)
	}
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDeletionBlocked, Err: err}
	}

	left := min(p.object.GetDeletionTimestamp().Add(r.RenameGrace).Sub(r.Now()), r.RenameGrace)
	_, ok := r.canHandOver(ctx, p.object)
	if !ok || p.successor != "" || left <= 0 || r.namespaceDeletion(ctx, p.object) != nil {
		return outcome.Continue{}
	}

	return outcome.Wait{
		Reason: v1alpha1.ReasonAwaitingSuccessor,
		After:  max(left, 100*time.Millisecond),
		Message: fmt.Sprintf(
			"deleted; waiting %s for a %s that names the same object in Harbor", r.RenameGrace, r.Kind.Name),
	}
}

// handOver gives the successor the ownership record, through which it finds the object as after a
// restore of the cluster.
func (r *Reconciler[P, R]) handOver(ctx context.Context, p *pass[P, R]) error {
	if p.successor != "" {
		bound, _ := r.canHandOver(ctx, p.object)
		if err := r.store(p.object, bound).Save(ctx, p.successor, p.ownershipRecord()); err != nil {
			return fmt.Errorf("hand the object to %s %s: %w", r.Kind.Name, p.successor, err)
		}
	}
	if r.Kind.Depart == nil || (p.successor == "" && !p.deleted) {
		return nil
	}

	return r.Kind.Depart(ctx, Departure[P]{
		Object:    p.object,
		Successor: p.successor,
		Client:    r.Client,
		Cached:    r.Cached,
	})
}

func (r *Reconciler[P, R]) reportHandOver(p *pass[P, R]) {
	r.emit(p.object, corev1.EventTypeNormal, v1alpha1.EventHandedOver,
		fmt.Sprintf("handed the object with id %s to %s %s", p.object.GetRemoteID(), r.Kind.Name, p.successor))
	r.Wake.Enqueue(wake.Key{Kind: r.Kind.Name, Namespace: p.object.GetNamespace(), Name: p.successor})
}

// connectionRenamed reports whether the connection on record is being deleted, and that of the pass
// is its like under another name.
func (r *Reconciler[P, R]) connectionRenamed(ctx context.Context, p *pass[P, R]) bool {
	old, ok := r.Connections.Bound(ctx, p.object.GetHarborStatus().ResolvedHarborConnection)
	return ok && old.Deleting && old.Identity.Kind == p.harbor.Identity.Kind &&
		r.store(p.object, old).Key() == r.store(p.object, p.harbor).Key()
}
