package kind

import (
	"cmp"
	"context"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// namesMember reports whether a Member refers to the user or group that a recorded fingerprint identifies.
// This lets a renamed Member take over a membership even if its User or UserGroupClaim was renamed too.
//
// A fingerprint has the form "u/<username>", "g/<group name>" or "ldap/<normalized DN>".
// A referenced resource that cannot be read matches no fingerprint.
func namesMember(ctx context.Context, reader client.Reader, member *v1alpha1.Member, fingerprint string) bool {
	if member.Spec.MemberUser != nil {
		return namesUser(ctx, reader, member, fingerprint)
	}
	return namesGroup(ctx, reader, member, fingerprint)
}

// namesUser compares a fingerprint with spec.memberUser, which holds a username or a reference to a User.
func namesUser(ctx context.Context, reader client.Reader, member *v1alpha1.Member, fingerprint string) bool {
	// Case is ignored, because Harbor stores an LDAP user in the directory's spelling.
	if username := member.Spec.MemberUser.Username; username != "" {
		return strings.EqualFold(fingerprint, "u/"+username)
	}

	account := &v1alpha1.User{}
	if err := reader.Get(ctx, referenceKey(member, member.Spec.MemberUser.UserRef), account); err != nil {
		return false
	}

	return fingerprint == "u/"+account.HarborName()
}

// namesGroup compares a fingerprint with the name and the DN of the referenced UserGroupClaim.
func namesGroup(ctx context.Context, reader client.Reader, member *v1alpha1.Member, fingerprint string) bool {
	claim := &v1alpha1.UserGroupClaim{}
	if err := reader.Get(ctx, referenceKey(member, member.Spec.MemberGroup.GroupClaimRef), claim); err != nil {
		return false
	}

	group := groupOf(claim)
	if fingerprint == "g/"+group.Name {
		return true
	}
	return group.hasDN() && fingerprint == "ldap/"+normalDN(group.DN)
}

// referenceKey returns the key of a referenced resource. The namespace defaults to the Member's namespace.
func referenceKey(member *v1alpha1.Member, ref v1alpha1.ResourceReference) client.ObjectKey {
	return client.ObjectKey{Namespace: cmp.Or(ref.Namespace, member.Namespace), Name: ref.Name}
}
