package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// arbitrate lets one resource manage an object: the one that has it, of two the older. Two would undo each other's changes for ever. One that
// never had it in Harbor keeps it from nobody.
func (r *Reconciler[P, R]) arbitrate(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	rival, err := r.rival(ctx, p)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonOwnedByAnother, Err: err}
	}
	if rival == nil {
		return outcome.Continue{}
	}
	name := client.ObjectKeyFromObject(rival)
	if rival.GetDeletionTimestamp() != nil {
		r.Wake.Enqueue(wake.Key{Kind: r.Kind.Name, Namespace: name.Namespace, Name: name.Name})
		message := fmt.Sprintf("waiting for the deleted %s %s to hand over this object", r.Kind.Name, name)
		wait := outcome.Wait{Reason: v1alpha1.ReasonOwnedByAnother, After: time.Second, Message: message}
		return r.awaitRival(ctx, p, rival, wait)
	}
	advice := "delete this resource, the object stays"
	if old, ok := rival.(P); ok && r.succeeds(ctx, old, p.object) {
		advice = "delete either resource, the other one keeps the object"
	}
	message := fmt.Sprintf("%s %s already manages this object in Harbor; %s", r.Kind.Name, name, advice)
	wait := outcome.Wait{Reason: v1alpha1.ReasonOwnedByAnother, After: reconciler.Interval, Message: message}
	return r.awaitRival(ctx, p, rival, wait)
}

// rival returns the resource with a better right to the object, nil for none.
func (r *Reconciler[P, R]) rival(ctx context.Context, p *pass[P, R]) (Managed, error) {
	if r.Kind.Identity == nil {
		return nil, nil
	}
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, r.maybeSameObject(p), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list every %s: %w", r.Kind.Name, err)
	}
	var rival Managed
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		other, ok := item.(P)
		if !ok || other.GetUID() == p.object.GetUID() || !before(other, p.object) || !r.sameObject(p, other) || !r.active(other) && !r.handsOverTo(ctx, other, p) {
			return nil
		}
		if r.sameHarbor(ctx, p, other) {
			rival = other
		}
		return nil
	})
	return rival, nil
}

// sameHarbor reports whether another resource was reconciled with the Harbor of the pass.
func (r *Reconciler[P, R]) sameHarbor(ctx context.Context, p *pass[P, R], other Managed) bool {
	bound, ok := r.Connections.Bound(ctx, other.GetHarborStatus().ResolvedHarborConnection)
	return ok && connection.Normal(bound.BaseURL) == connection.Normal(p.harbor.BaseURL)
}

// active reports whether a resource holds its object. Settings of Harbor are not held by one that has lost the right to change them.
// A refused login does not count: it ends with a corrected password, and a rival could then be the first to write.
func (r *Reconciler[P, R]) active(o P) bool {
	reason := readyReason(o)
	mayNotWrite := reason == v1alpha1.ReasonConnectionRefused || reason == v1alpha1.ReasonForbidden
	if r.Kind.Keeps && mayNotWrite {
		return false
	}
	return owns(o) && o.GetDeletionTimestamp() == nil
}

// sameObject compares by name, and by id for specs that spell one object differently.
func (r *Reconciler[P, R]) sameObject(p *pass[P, R], other P) bool {
	theirs := ownershipOf(other)
	return cmp.Or(theirs.Project, r.project(other)) == p.refs.project.Name && (r.Kind.Identity(other) == r.Kind.Identity(p.object) ||
		other.GetRemoteID() == p.id && theirs.Fingerprint != "" && theirs.Fingerprint == r.fingerprint(p.live))
}

// before reports whether a resource comes before another one.
func before[P Managed](a, b P) bool {
	if has := owns(a); has != owns(b) {
		return has
	}
	if x, y := a.GetCreationTimestamp(), b.GetCreationTimestamp(); !x.Equal(&y) {
		return x.Before(&y)
	}
	return a.GetNamespace()+"/"+a.GetName() < b.GetNamespace()+"/"+b.GetName()
}
