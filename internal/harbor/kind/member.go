package kind

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// memberBody is a membership as Harbor shows it.
type memberBody struct {
	ID     int64 `json:"id"`
	RoleID int64 `json:"role_id"`
	// EntityType is u for a person and g for a group, and EntityID the id of either.
	EntityType string `json:"entity_type"`
	EntityID   int64  `json:"entity_id"`
	EntityName string `json:"entity_name"`

	project, username string
	// groupDN is the normalized DN of an LDAP group. groupHidden says that the account may not read the group.
	groupDN     string
	groupHidden bool
}

// newMemberBody is a membership as Harbor takes it. A person goes by name: Harbor does not check whether there is one with an id.
type newMemberBody struct {
	RoleID      int64            `json:"role_id"`
	MemberUser  *memberUserBody  `json:"member_user,omitempty"`
	MemberGroup *memberGroupBody `json:"member_group,omitempty"`
}

type memberUserBody struct {
	Username string `json:"username"`
}

type memberGroupBody struct {
	ID int64 `json:"id"`
}

type roleBody struct {
	RoleID int64 `json:"role_id"`
}

type members struct {
	part[memberBody]
	fields[memberBody]
}

func member() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Member, memberBody]{
		Name: "Member",
		New:  func() *v1alpha1.Member { return &v1alpha1.Member{} },
		List: func() client.ObjectList { return &v1alpha1.MemberList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Member, memberBody] {
			return members{fields: memberFields(), part: part[memberBody]{
				harbor: c, at: "/members",
				project: func(want memberBody) string { return want.project },
				query:   func(memberBody) url.Values { return nil },
				is:      memberBody.sameEntity,
				id:      func(entry memberBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Identity:    memberIdentity,
		Names:       namesMember,
		Fingerprint: memberBody.fingerprint,
		Project:     func(o *v1alpha1.Member) string { return o.Spec.ProjectRef.Name },

		EndsWithResource: func(*v1alpha1.Member) bool { return true },
	}
}

func memberIdentity(o *v1alpha1.Member) string {
	switch person := o.Spec.MemberUser; {
	case person == nil && o.Spec.MemberGroup == nil:
		return "" // Only a file of --existing can hold such a Member.
	case person == nil:
		claim := o.Spec.MemberGroup.GroupClaimRef
		return "group/" + cmp.Or(claim.Namespace, o.Namespace) + "/" + claim.Name
	case person.Username != "":
		return "username/" + person.Username
	default:
		return "user/" + cmp.Or(person.UserRef.Namespace, o.Namespace) + "/" + person.UserRef.Name
	}
}

// fingerprint is the person or group: a membership shows no creation time.
func (m memberBody) fingerprint() string {
	switch {
	case m.EntityName == "":
		return ""
	case m.groupDN != "":
		return "ldap/" + m.groupDN // The name of an LDAP group can be edited.
	}
	return m.EntityType + "/" + m.EntityName
}

// Recognizes also accepts the name of an LDAP group, which older records have, and any record of the group that the claim names.
func (members) Recognizes(recorded string, live, want memberBody) bool {
	claimed := want.groupDN != "" && (live.groupDN == want.groupDN || live.groupHidden && live.EntityID == want.EntityID)
	return claimed || recorded == live.fingerprint() || recorded == live.EntityType+"/"+live.EntityName
}

// sameEntity reports whether two memberships are those of one person or group.
func (m memberBody) sameEntity(want memberBody) bool {
	switch {
	case m.EntityType != want.EntityType:
		return false
	case want.username != "":
		// LDAP onboards a person in the spelling of the directory.
		return m.EntityName == want.username || m.ID == want.ID && strings.EqualFold(m.EntityName, want.username)
	case want.EntityID != 0:
		return m.EntityID == want.EntityID
	}
	return m.ID == want.ID // The User or UserGroupClaim was deleted first; the fingerprint decides.
}

// Find reads the membership.
func (m members) Find(ctx context.Context, id string, want memberBody) (string, memberBody, error) {
	_, own, _ := strings.Cut(id, "/")
	want.ID = number(own)
	found, live, err := m.part.Find(ctx, id, want)
	if id == "" && want.username != "" && harborclient.Is(err, harborclient.NotFound) {
		return m.findOtherSpelling(ctx, want)
	}
	if err != nil || live.EntityType != "g" {
		return found, live, err
	}
	var group groupBody
	err = m.harbor.GetObject(ctx, "/usergroups/"+strconv.FormatInt(live.EntityID, 10), &group)
	if live.groupHidden = harborclient.Is(err, harborclient.Forbidden); live.groupHidden {
		return found, live, nil
	}
	if group.hasDN() {
		live.groupDN = normalDN(group.DN)
	}
	return found, live, err
}

// Desired returns the membership that the resource asks for. People and groups may be those of another namespace, where an administrator
// looks after them: they are only named here.
func (m members) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Member) (memberBody, outcome.Outcome) {
	project, wait := refs.Project(ctx, "spec.projectRef", o.Spec.ProjectRef, lifecycle.OwnNamespace)
	want := memberBody{RoleID: roleID(o.Spec.Role), EntityType: "u", project: project.ID}
	switch person := o.Spec.MemberUser; {
	case wait.Stops():
	case person == nil:
		var id string
		claim := &v1alpha1.UserGroupClaim{}
		id, wait = refs.Remote(ctx, "spec.memberGroup.groupClaimRef", o.Spec.MemberGroup.GroupClaimRef, groupParent(m.harbor, claim))
		want.EntityType, want.EntityID = "g", number(id)
		if group := groupOf(claim); group.hasDN() {
			want.groupDN = normalDN(group.DN)
		}
	case person.Username != "":
		want.username = person.Username
	default:
		account := &v1alpha1.User{}
		_, wait = refs.Remote(ctx, "spec.memberUser.userRef", person.UserRef, userParent(m.harbor, account))
		want.username = account.HarborName()
	}
	return want, wait
}

func roleID(role string) int64 {
	switch role {
	case "admin":
		return 1
	case "developer":
		return 2
	case "guest":
		return 3
	case "maintainer":
		return 4
	default:
		return 5 // limitedGuest
	}
}

// Create adds the person or the group to the project.
func (m members) Create(ctx context.Context, want memberBody) (string, error) {
	body := newMemberBody{RoleID: want.RoleID}
	if want.username == "" {
		body.MemberGroup = &memberGroupBody{want.EntityID}
		return m.post(ctx, want, body)
	}
	name, err := m.spelling(ctx, want)
	if err != nil {
		return "", err
	}
	body.MemberUser = &memberUserBody{name}
	id, err := m.post(ctx, want, body)
	if e, ok := errors.AsType[*harborclient.Error](err); ok && e.Class == harborclient.NotFound {
		e.Message += "; create the user in Harbor, or delete this Member and apply it again with the right name. " +
			"With OIDC, a person must log in to Harbor once, and is then added automatically"
	}
	return id, err
}

// Update changes the role.
func (m members) Update(ctx context.Context, id string, _, want memberBody) error {
	return m.put(ctx, id, roleBody{want.RoleID})
}

func memberFields() fields[memberBody] {
	return fields[memberBody]{
		plain("role", func(b *memberBody) *int64 { return &b.RoleID }).
			shownAs(func(b memberBody) string { return roleName(b.RoleID) }),
	}
}
