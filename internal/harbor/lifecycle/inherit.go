package lifecycle

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
)

// inheritOwnership fills the status of a deleted resource from its record in the ownership Secret.
//
// A resource can be deleted before it has read that record, for example when it is renamed twice in quick
// succession. With the status filled in, its Harbor object is handed over, deleted or reported like any other.
func (r *Reconciler[P, R]) inheritOwnership(ctx context.Context, p *pass[P, R]) error {
	if p.mayHaveObject() || r.Kind.Identity == nil {
		return nil
	}

	harbor, found := r.describeConnection(ctx, p.object)
	if !found || harbor.Home == "" {
		return nil
	}

	// A Secret that the operator may not read counts as empty, so that it does not block the deletion.
	record, err := r.store(p.object, harbor).Load(ctx, p.object.GetName())
	if err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("load the ownership record: %w", err)
	}

	// Harbor reuses ids after a restore, so an id without its fingerprint could be another object's.
	missesFingerprint := record.Fingerprint == "" && r.Kind.Fingerprint != nil
	if record.ID == "" || missesFingerprint {
		return nil
	}

	// An object that may only have been borrowed for a dry run must not be deleted.
	if r.Kind.Borrowed != nil && record.Effect != v1alpha1.EffectChanged {
		return nil
	}

	managed, err := r.isManagedByAnother(ctx, harbor, record.ID)
	if err != nil || managed {
		return err
	}

	p.object.SetRemoteID(record.ID)
	status := p.object.GetHarborStatus()
	status.Ownership = &record.Ownership
	status.AppliedSecretsHash = record.SecretsHash
	status.ResolvedHarborConnection = &harbor.Identity
	return nil
}

// describeConnection returns the connection in the status, or the connection in the spec if the status names none.
// The result has no client.
func (r *Reconciler[P, R]) describeConnection(ctx context.Context, resource P) (connection.Connection, bool) {
	if recorded := resource.GetHarborStatus().ResolvedHarborConnection; recorded != nil {
		return r.Connections.Bound(ctx, recorded)
	}
	return r.Connections.Describe(ctx, resource.GetNamespace(), resource.GetPolicy().Harbor.HarborConnectionRef)
}

// isManagedByAnother reports whether a resource that is not being deleted has recorded the id on the same Harbor.
func (r *Reconciler[P, R]) isManagedByAnother(
	ctx context.Context, harbor connection.Connection, id string,
) (bool, error) {
	resources, err := r.listCached(ctx, metav1.NamespaceAll, WithAnyKey{idKey(id)})
	if err != nil {
		return false, err
	}

	for _, other := range resources {
		if other.GetDeletionTimestamp() != nil || other.GetRemoteID() != id {
			continue
		}

		otherHarbor, found := r.Connections.Bound(ctx, other.GetHarborStatus().ResolvedHarborConnection)
		if found && connection.Normal(otherHarbor.BaseURL) == connection.Normal(harbor.BaseURL) {
			return true, nil
		}
	}

	return false, nil
}
