package lifecycle

import (
	"cmp"
	"context"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
)

// Siblings returns the other resources of a kind that manage an object in the project of a resource, or are about to.
// Any change of a sibling wakes the resource. list is an empty list of the kind.
// The siblings belong to the cache and must not be modified.
func Siblings[S Managed](
	ctx context.Context, refs *References, resource Managed, kind string, list client.ObjectList,
) ([]S, error) {
	hint := WithAnyKey{inProjectKey(refs.project.Name), awaitingProjectKey(resource)}
	if err := refs.settings.Cached.List(ctx, list, hint, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list every %s: %w", kind, err)
	}

	items, _ := apimeta.ExtractList(list) // It fails only for a type that is not a list.

	var siblings []S
	for _, item := range items {
		other, ok := item.(S)
		if ok && other.GetUID() != resource.GetUID() && refs.sharesProject(ctx, resource, other) {
			wake.On(ctx, anyChangeKey(kind, other))
			siblings = append(siblings, other)
		}
	}

	return siblings, nil
}

// sharesProject reports whether another resource has an object in the project of the reconciled resource.
// A resource without an object counts only in the same namespace, so that no other tenant can pose as a sibling.
func (r *References) sharesProject(ctx context.Context, resource, other Managed) bool {
	if owns(other) {
		if ownershipOf(other).Project != r.project.Name {
			return false
		}

		connections := r.settings.Connections
		ref := other.GetPolicy().Harbor.HarborConnectionRef
		bound, _ := connections.Bound(ctx, other.GetHarborStatus().ResolvedHarborConnection)
		address := cmp.Or(connection.Normal(bound.BaseURL), connections.BaseURL(ctx, other.GetNamespace(), ref))
		return address == connection.Normal(r.harbor.BaseURL)
	}

	isRefused := readyReason(other) == v1alpha1.ReasonConflict
	return !isRefused && other.GetNamespace() == resource.GetNamespace() && projectKey(other) == projectKey(resource)
}
