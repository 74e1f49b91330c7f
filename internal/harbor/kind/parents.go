package kind

import (
	"cmp"
	"context"
	"net/url"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// registryParent is the target of a reference to a Registry.
func registryParent(harbor *harborclient.Client) lifecycle.Parent {
	o := &v1alpha1.Registry{}
	return lifecycle.Parent{
		Kind:  "Registry",
		Into:  o,
		Reach: lifecycle.OwnNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			live, err := getIf(ctx, harbor, "/registries/"+id, func(b registryBody) bool {
				own := o.Status.Ownership
				return b.Name == o.HarborName() ||
					(own != nil && own.Fingerprint != "" && own.Fingerprint == b.fingerprint())
			})
			return live.fingerprint(), err
		},
	}
}

// userParent is the target of a reference to a User.
func userParent(harbor *harborclient.Client, o *v1alpha1.User) lifecycle.Parent {
	return lifecycle.Parent{
		Kind:  "User",
		Into:  o,
		Reach: lifecycle.AnyNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			live, err := getIf(ctx, harbor, "/users/"+id, func(b userBody) bool { return b.Username == o.HarborName() })
			if harborclient.Is(err, harborclient.Forbidden) {
				return "", nil // A project's administrator may not read users. Members are found and added by name, so the id is not relied on.
			}
			return live.fingerprint(), err
		},
	}
}

// groupParent is the target of a reference to a UserGroupClaim.
func groupParent(harbor *harborclient.Client, o *v1alpha1.UserGroupClaim) lifecycle.Parent {
	return lifecycle.Parent{
		Kind:  "UserGroupClaim",
		Into:  o,
		Reach: lifecycle.AnyNamespace,
		Identify: func(ctx context.Context, id string) (string, error) {
			want := groupOf(o)
			_, err := getIf(ctx, harbor, "/usergroups/"+id, func(b groupBody) bool { return b.is(want) })
			if !harborclient.Is(err, harborclient.Forbidden) {
				return "", err
			}

			// A project's administrator may not read groups, but may search them.
			const search = "/usergroups/search"
			found, err := harborclient.Best[groupBody](
				ctx,
				harbor,
				search,
				url.Values{"groupname": {cmp.Or(searchTerm(want.Name), want.Name)}},
			)
			if err == nil {
				_, err = harborclient.First(found, search, func(b groupBody) bool {
					return b.ID == number(id) && b.Name == want.Name
				})
			}

			return "", err
		},
	}
}
