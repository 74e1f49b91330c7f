package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

type user struct {
	Username string `json:"username"`
	Email    string `json:"email"`
	Realname string `json:"realname"`
	Comment  string `json:"comment"`
	SysAdmin bool   `json:"sysadmin_flag"`
}

func (u user) harborName() string { return u.Username }

func (b *builder) addUser(ctx context.Context, u user) {
	id := b.identify("User", nil, u.Username)
	b.add(ctx, id, &v1alpha1.UserSpec{
		OwnedSpec: b.adopting(),
		Name:      id.specName,
		Email:     u.Email,
		Realname:  u.Realname,
		Comment:   u.Comment,
		SysAdmin:  unlessZero(u.SysAdmin),
	})
}

type group struct {
	ID   int64  `json:"id"`
	Name string `json:"group_name"`
	Type int64  `json:"group_type"`
	DN   string `json:"ldap_group_dn"`
}

func (g group) harborName() string { return g.Name }

func (b *builder) offerGroups(ctx context.Context, groups []group) {
	b.groups = onDemand{}
	for _, g := range groups {
		id := b.identify("UserGroupClaim", nil, g.Name)
		b.groups[g.ID] = sync.OnceValue(func() *v1alpha1.ResourceReference {
			return b.add(ctx, id, &v1alpha1.UserGroupClaimSpec{
				HarborSpec:  b.adopting().HarborSpec,
				GroupName:   g.Name,
				GroupType:   g.Type,
				LDAPGroupDN: g.DN,
			})
		})
	}
}

type member struct {
	EntityName string `json:"entity_name"`
	EntityType string `json:"entity_type"`
	EntityID   int64  `json:"entity_id"`
	RoleID     int64  `json:"role_id"`
}

func (m member) harborName() string { return m.EntityName }

func (m member) isGroup() bool { return m.EntityType == "g" }

func (b *builder) addMember(ctx context.Context, project *v1alpha1.ResourceReference, m member) {
	roles := map[int64]string{1: "admin", 2: "developer", 3: "guest", 4: "maintainer", 5: "limitedGuest"}
	spec := v1alpha1.MemberSpec{OwnedSpec: b.adopting(), ProjectRef: *project, Role: roles[m.RoleID]}
	if !m.isGroup() {
		spec.MemberUser = &v1alpha1.MemberUser{Username: m.EntityName}
		b.add(ctx, b.identify("Member", project, m.EntityName), &spec)
		return
	}

	id := b.identify("Member", project, "group-"+m.EntityName)
	claim := b.groups.reference(m.EntityID)
	if claim == nil {
		b.omit(id, "its group is not imported")
		return
	}

	spec.MemberGroup = &v1alpha1.MemberGroup{GroupClaimRef: *claim}
	b.add(ctx, id, &spec)
}

type robot struct {
	object

	Level       string       `json:"level"`
	Disable     bool         `json:"disable"`
	Duration    int64        `json:"duration"`
	Editable    *bool        `json:"editable"`
	Permissions []permission `json:"permissions"`
}

type permission struct {
	Kind      string                 `json:"kind"`
	Namespace string                 `json:"namespace"`
	Access    []v1alpha1.RobotAccess `json:"access"`
}

// addRobot imports an account whose own name follows prefix in its login name.
func (b *builder) addRobot(ctx context.Context, project *v1alpha1.ResourceReference, r robot, prefix string) {
	_, name, found := strings.Cut(r.Name, prefix)
	id := b.identify("Robot", project, cmp.Or(name, r.Name))
	switch {
	case r.Editable != nil && !*r.Editable:
		b.omit(id, "it is a legacy robot account, which Harbor cannot edit")
		return
	case !found:
		b.omit(id, "only a Harbor administrator can read the prefix of its name")
		return
	}

	spec := v1alpha1.RobotSpec{
		OwnedSpec:   b.adopting(),
		Name:        id.specName,
		Level:       r.Level,
		Description: r.Description,
		Disable:     unlessZero(r.Disable),
		Duration:    r.Duration,
	}
	// Harbor returns permissions in a different order each time.
	slices.SortFunc(r.Permissions, func(x, y permission) int { return cmp.Compare(x.Namespace, y.Namespace) })
	for _, p := range r.Permissions {
		if p.Kind == "project" && p.Namespace != "*" && b.projects[p.Namespace] == nil {
			b.omit(id, fmt.Sprintf("it has permissions in project %q, which is not imported", p.Namespace))
			return
		}
		slices.SortFunc(p.Access, func(x, y v1alpha1.RobotAccess) int {
			return cmp.Or(cmp.Compare(x.Resource, y.Resource), cmp.Compare(x.Action, y.Action))
		})
		spec.Permissions = append(spec.Permissions, v1alpha1.RobotPermission{
			Kind:       p.Kind,
			ProjectRef: b.projects[p.Namespace],
			Access:     p.Access,
		})
	}

	b.add(ctx, id, &spec)
}
