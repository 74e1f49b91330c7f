package kind

import (
	"cmp"
	"context"
	"net/url"
	"strconv"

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

	project, username string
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

type members struct{ part[memberBody] }

func member() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Member, memberBody]{
		Name: "Member",
		New:  func() *v1alpha1.Member { return &v1alpha1.Member{} },
		List: func() client.ObjectList { return &v1alpha1.MemberList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Member, memberBody] {
			return members{part[memberBody]{
				harbor: c, at: "/members",
				project: func(want memberBody) string { return want.project },
				query:   func(memberBody) url.Values { return nil },
				is:      memberBody.sameEntity,
				id:      func(entry memberBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Identity: func(o *v1alpha1.Member) string {
			if o.Spec.MemberUser != nil {
				return o.Spec.ProjectRef.Name + "/u/" + o.Spec.MemberUser.UserRef.Name
			}
			claim := o.Spec.MemberGroup.GroupClaimRef
			return o.Spec.ProjectRef.Name + "/g/" + cmp.Or(claim.Namespace, o.Namespace) + "/" + claim.Name
		},
		Project: func(o *v1alpha1.Member) string { return o.Spec.ProjectRef.Name },
	}
}

// sameEntity reports whether two memberships are those of one person or group. A person who was deleted and made again is another one.
func (m memberBody) sameEntity(want memberBody) bool {
	return m.EntityType == want.EntityType && m.EntityID == want.EntityID
}

// Desired returns the membership that the resource asks for. People and groups may be those of another namespace, where an administrator
// looks after them: they are only named here.
func (members) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Member) (memberBody, outcome.Outcome) {
	want := memberBody{RoleID: roleID(o.Spec.Role)}
	var wait outcome.Outcome
	if want.project, wait = refs.Remote(ctx, "spec.projectRef", o.Spec.ProjectRef, &v1alpha1.Project{}, lifecycle.OwnNamespace); wait.Stops() {
		return want, wait
	}
	var id string
	if person := o.Spec.MemberUser; person != nil {
		want.EntityType, want.username = "u", person.UserRef.Name
		id, wait = refs.Remote(ctx, "spec.memberUser.userRef", person.UserRef, &v1alpha1.User{}, lifecycle.AnyNamespace)
	} else {
		want.EntityType = "g"
		id, wait = refs.Remote(ctx, "spec.memberGroup.groupClaimRef", o.Spec.MemberGroup.GroupClaimRef, &v1alpha1.UserGroupClaim{}, lifecycle.AnyNamespace)
	}
	want.EntityID = number(id)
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
	if want.username != "" {
		body.MemberUser = &memberUserBody{want.username}
	} else {
		body.MemberGroup = &memberGroupBody{want.EntityID}
	}
	return m.post(ctx, want, body)
}

// Update changes the role.
func (m members) Update(ctx context.Context, id string, _, want memberBody) error {
	return m.put(ctx, id, roleBody{want.RoleID})
}

// Same compares the role.
func (members) Same(live, want memberBody) bool { return live.RoleID == want.RoleID }
