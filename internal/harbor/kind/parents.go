package kind

import (
	"cmp"
	"context"
	"net/url"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// A parent is a resource that another resource refers to, such as the Registry of a ReplicationPolicy.
// The parent's Harbor id is taken from its status, and may be stale because a restored Harbor reuses ids.
// So before any write, the reconciler calls Identify, which returns NotFound if the id means another object now.

// registryParent describes the target of a reference to a Registry.
func registryParent(harbor *harborclient.Client) lifecycle.Parent {
	registry := &v1alpha1.Registry{}
	return lifecycle.Parent{
		Kind:  "Registry",
		Into:  registry,
		Reach: lifecycle.OwnNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			live, err := getIf(ctx, harbor, "/registries/"+id, func(live registryBody) bool {
				return isRegistryOf(registry, live)
			})
			return live.fingerprint(), err
		},
	}
}

// isRegistryOf reports whether a registry in Harbor is the object of the resource.
// A registry that was renamed in Harbor is recognized by its fingerprint, which is its creation time.
func isRegistryOf(resource *v1alpha1.Registry, live registryBody) bool {
	if live.Name == resource.HarborName() {
		return true
	}

	record := resource.Status.Ownership
	return record != nil && record.Fingerprint != "" && record.Fingerprint == live.fingerprint()
}

// userParent describes the target of a reference to a User. The referenced resource is read into user.
func userParent(harbor *harborclient.Client, user *v1alpha1.User) lifecycle.Parent {
	hasUsername := func(live userBody) bool { return live.Username == user.HarborName() }

	return lifecycle.Parent{
		Kind:  "User",
		Into:  user,
		Reach: lifecycle.AnyNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			live, err := getIf(ctx, harbor, "/users/"+id, hasUsername)
			if harborclient.Is(err, harborclient.Forbidden) {
				// A project administrator may not read users. That is safe, as members are found and added by name.
				return "", nil
			}
			return live.fingerprint(), err
		},
	}
}

// groupParent describes the target of a reference to a UserGroupClaim. The referenced resource is read into claim.
func groupParent(harbor *harborclient.Client, claim *v1alpha1.UserGroupClaim) lifecycle.Parent {
	return lifecycle.Parent{
		Kind:  "UserGroupClaim",
		Into:  claim,
		Reach: lifecycle.AnyNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			return "", verifyGroupID(ctx, harbor, id, groupOf(claim)) // A group has no fingerprint.
		},
	}
}

// verifyGroupID returns NotFound unless the id belongs to the desired group.
func verifyGroupID(ctx context.Context, harbor *harborclient.Client, id string, want groupBody) error {
	_, err := getIf(ctx, harbor, "/usergroups/"+id, func(live groupBody) bool { return live.is(want) })
	if !harborclient.Is(err, harborclient.Forbidden) {
		return err
	}

	// A project administrator may not read groups, but may search them.
	const searchPath = "/usergroups/search"
	query := url.Values{"groupname": {cmp.Or(searchTerm(want.Name), want.Name)}}
	found, err := harborclient.Best[groupBody](ctx, harbor, searchPath, query)
	if err != nil {
		return err
	}

	_, err = harborclient.First(found, searchPath, func(live groupBody) bool {
		return live.ID == number(id) && live.Name == want.Name
	})
	return err
}
