package kind

import (
	"cmp"
	"context"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// namesMember reports whether a Member names the person or group of a fingerprint, through whatever resource.
func namesMember(ctx context.Context, resources client.Reader, o *v1alpha1.Member, fingerprint string) bool {
	read := func(ref v1alpha1.ResourceReference, into client.Object) bool {
		return resources.Get(ctx, client.ObjectKey{
			Namespace: cmp.Or(ref.Namespace, o.Namespace),
			Name:      ref.Name,
		}, into) == nil
	}
	switch person := o.Spec.MemberUser; {
	case person == nil:
		claim := &v1alpha1.UserGroupClaim{}
		if !read(o.Spec.MemberGroup.GroupClaimRef, claim) {
			return false
		}
		group := groupOf(claim)
		return fingerprint == "g/"+group.Name || (group.hasDN() && fingerprint == "ldap/"+normalDN(group.DN))
	case person.Username != "":
		return strings.EqualFold(fingerprint, "u/"+person.Username)
	default:
		account := &v1alpha1.User{}
		return read(person.UserRef, account) && fingerprint == "u/"+account.HarborName()
	}
}
