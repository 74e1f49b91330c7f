package lifecycle

import (
	"context"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
)

// otherManager returns another resource that manages the Harbor object of a deleted resource, or nil.
// Such an object must not be deleted. The ages of the resources do not matter here: a deleted resource blocks
// no adoption, so a younger resource may have adopted the object in the meantime.
func (r *Reconciler[P, R]) otherManager(ctx context.Context, p *pass[P, R]) (Managed, error) {
	if r.Kind.Identity == nil {
		return nil, nil
	}

	others, err := r.listOthers(ctx, p)
	if err != nil {
		return nil, err
	}

	for _, cached := range others {
		other, err := r.refreshIfAdopting(ctx, p, cached)
		if err != nil {
			return nil, err
		}

		// A resource that would leave the object wants it to stay, even if that resource is deleted too.
		orphansObject := owns(other) && r.wouldLeave(other, recordOf(other))
		keepsObject := r.active(other) || orphansObject
		if keepsObject && r.sameObject(p, other) && r.sameHarbor(ctx, p, other) {
			return other, nil
		}
	}

	return nil, nil
}

// refreshIfAdopting reads a resource from the API server if it names the reconciled object without owning it,
// because the cache may not show the adoption yet. A resource that no longer exists is returned empty.
func (r *Reconciler[P, R]) refreshIfAdopting(ctx context.Context, p *pass[P, R], cached P) (P, error) {
	mayBeAdopting := !owns(cached) && r.Kind.Identity(cached) == r.Kind.Identity(p.object)
	if !mayBeAdopting || !r.sameHarborInSpec(ctx, p, cached) {
		return cached, nil
	}

	key := client.ObjectKeyFromObject(cached)
	fresh := r.Kind.New()
	if err := r.Client.Get(ctx, key, fresh); client.IgnoreNotFound(err) != nil {
		return fresh, fmt.Errorf("read %s %s: %w", r.Kind.Name, key, err)
	}

	return fresh, nil
}

// sameHarborInSpec reports whether the spec of another resource points at the Harbor of this reconcile.
func (r *Reconciler[P, R]) sameHarborInSpec(ctx context.Context, p *pass[P, R], other Managed) bool {
	otherURL := r.Connections.BaseURL(ctx, other.GetNamespace(), other.GetPolicy().Harbor.HarborConnectionRef)
	return otherURL == connection.Normal(p.harbor.BaseURL)
}

// wakeDeleted enqueues the deleted resources that are still trying to delete the object that this resource has
// just acquired. They then find the new manager and drop their finalizers.
func (r *Reconciler[P, R]) wakeDeleted(ctx context.Context, p *pass[P, R]) {
	if r.Kind.Identity == nil {
		return
	}

	others, err := r.listOthers(ctx, p)
	if err != nil {
		return // The deleted resources also retry on their own.
	}

	for _, other := range others {
		if other.GetDeletionTimestamp() != nil && r.sameObject(p, other) {
			r.Wake.Enqueue(wake.Key{Kind: r.Kind.Name, Namespace: other.GetNamespace(), Name: other.GetName()})
		}
	}
}

// listOthers returns the cached resources that may name the same object as the resource that is being reconciled.
func (r *Reconciler[P, R]) listOthers(ctx context.Context, p *pass[P, R]) ([]P, error) {
	resources, err := r.listCached(ctx, metav1.NamespaceAll, r.maybeSameObject(p))
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(resources, func(resource P) bool { return resource.GetUID() == p.object.GetUID() }), nil
}

// listCached returns the resources of the kind in a namespace. They belong to the cache and must not be modified.
func (r *Reconciler[P, R]) listCached(ctx context.Context, namespace string, hint WithAnyKey) ([]P, error) {
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, client.InNamespace(namespace), hint, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list every %s: %w", r.Kind.Name, err)
	}

	var resources []P
	// EachListItem cannot fail here: the list is typed, and the callback returns no error.
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		if resource, ok := item.(P); ok {
			resources = append(resources, resource)
		}
		return nil
	})

	return resources, nil
}
