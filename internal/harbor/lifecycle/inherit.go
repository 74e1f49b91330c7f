package lifecycle

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
)

// inherit gives a deleted resource the object of an ownership record that it never came to read, so
// that the object is handed on, deleted or reported like any other. A record does not say whether
// an object was only borrowed, so such kinds inherit nothing.
func (r *Reconciler[P, R]) inherit(ctx context.Context, p *pass[P, R]) error {
	if p.mayHaveObject() || r.Kind.Identity == nil || r.Kind.Borrowed != nil {
		return nil
	}

	status := p.object.GetHarborStatus()
	harbor, ok := r.Connections.Bound(ctx, status.ResolvedHarborConnection)
	if status.ResolvedHarborConnection == nil {
		harbor, ok = r.Connections.Describe(
			ctx,
			p.object.GetNamespace(),
			p.object.GetPolicy().Harbor.HarborConnectionRef,
		)
	}
	if !ok || harbor.Home == "" {
		return nil
	}

	saved, err := r.store(p.object, harbor).Load(ctx, p.object.GetName())
	if err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("load the ownership record: %w", err)
	}
	if saved.ID == "" || (saved.Fingerprint == "" && r.Kind.Fingerprint != nil) {
		return nil
	}
	if taken, err := r.managedByAnother(ctx, harbor, saved); taken || err != nil {
		return err
	}

	p.object.SetRemoteID(saved.ID)
	status.Ownership = &saved.Ownership
	status.AppliedSecretsHash = saved.SecretsHash
	status.ResolvedHarborConnection = &harbor.Identity
	return nil
}

// managedByAnother reports whether a resource that stays has the object of a record.
func (r *Reconciler[P, R]) managedByAnother(
	ctx context.Context,
	harbor connection.Connection,
	record ownership.Record,
) (bool, error) {
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list every %s: %w", r.Kind.Name, err)
	}
	taken := false
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		if other, ok := item.(P); ok && other.GetDeletionTimestamp() == nil && other.GetRemoteID() == record.ID {
			theirs, bound := r.Connections.Bound(ctx, other.GetHarborStatus().ResolvedHarborConnection)
			taken = taken || (bound && connection.Normal(theirs.BaseURL) == connection.Normal(harbor.BaseURL))
		}
		return nil
	})
	return taken, nil
}
