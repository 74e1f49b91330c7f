package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// user is a user account as Harbor's API returns it.
type user struct {
	Username string `json:"username"`
	Email    string `json:"email"`
	Realname string `json:"realname"`
	Comment  string `json:"comment"`
	SysAdmin bool   `json:"sysadmin_flag"`
}

func (u user) harborName() string { return u.Username }

// addUser generates a User. It sets no password, so the account keeps its current one.
func (b *builder) addUser(ctx context.Context, account user) {
	id := b.reserveName("User", account.Username)
	b.addResource(ctx, id, &v1alpha1.UserSpec{
		OwnedSpec: b.adoptionSpec(),
		Name:      id.specName,
		Email:     account.Email,
		Realname:  account.Realname,
		Comment:   account.Comment,
		SysAdmin:  nilIfZero(account.SysAdmin),
	})
}

// group is a user group as Harbor's API returns it.
type group struct {
	ID   int64  `json:"id"`
	Name string `json:"group_name"`
	Type int64  `json:"group_type"`
	DN   string `json:"ldap_group_dn"`
}

func (g group) harborName() string { return g.Name }

// prepareGroups reserves a name for each group. Its UserGroupClaim is generated only when it is first needed.
func (b *builder) prepareGroups(ctx context.Context, groups []group) {
	b.groups = lazyImports{}
	for _, group := range groups {
		id := b.reserveName("UserGroupClaim", group.Name)
		b.groups[group.ID] = sync.OnceValue(func() *v1alpha1.ResourceReference {
			return b.addResource(ctx, id, &v1alpha1.UserGroupClaimSpec{
				HarborSpec:  b.adoptionSpec().HarborSpec,
				GroupName:   group.Name,
				GroupType:   group.Type,
				LDAPGroupDN: group.DN,
			})
		})
	}
}

// entityTypeGroup marks a project member that is a group rather than a user.
const entityTypeGroup = "g"

// member is the role of a user or group in a project, as Harbor's API returns it.
type member struct {
	EntityName string `json:"entity_name"`
	EntityType string `json:"entity_type"`
	EntityID   int64  `json:"entity_id"`
	RoleID     int64  `json:"role_id"`
}

func (m member) harborName() string { return m.EntityName }

func (m member) isGroup() bool { return m.EntityType == entityTypeGroup }

// addMember generates a Member. For a group, it also imports the UserGroupClaim that the Member refers to.
func (b *builder) addMember(ctx context.Context, project *v1alpha1.ResourceReference, member member) {
	rolesByID := map[int64]string{1: "admin", 2: "developer", 3: "guest", 4: "maintainer", 5: "limitedGuest"}
	spec := v1alpha1.MemberSpec{OwnedSpec: b.adoptionSpec(), ProjectRef: *project, Role: rolesByID[member.RoleID]}

	name := member.EntityName
	if member.isGroup() {
		name = "group-" + name
	}
	id := b.reserveNameInProject("Member", project, name)

	if spec.Role == "" {
		b.omit(id, "it has a custom role, which a Member cannot express; manage this member in Harbor")
		return
	}

	if !member.isGroup() {
		spec.MemberUser = &v1alpha1.MemberUser{Username: member.EntityName}
		b.addResource(ctx, id, &spec)
		return
	}

	groupClaim := b.groups.ensureImported(member.EntityID)
	if groupClaim == nil {
		b.omit(id, "its group is not imported")
		return
	}

	spec.MemberGroup = &v1alpha1.MemberGroup{GroupClaimRef: *groupClaim}
	b.addResource(ctx, id, &spec)
}

// robot is a robot account as Harbor's API returns it. Its Name is the full login name.
type robot struct {
	object

	Level       string       `json:"level"`
	Disable     bool         `json:"disable"`
	Duration    int64        `json:"duration"`
	Created     time.Time    `json:"creation_time"`
	Editable    *bool        `json:"editable"`
	Permissions []permission `json:"permissions"`
}

// isExpired reports whether the account's duration, which counts from its creation, has passed.
func (r robot) isExpired(now time.Time) bool {
	return r.Duration > 0 && !now.Before(r.Created.AddDate(0, 0, int(r.Duration)))
}

// permission lists the actions that a robot account may take in a project or on the system.
type permission struct {
	Kind string `json:"kind"`
	// Namespace is the name of a project, or "*" for all projects, if Kind is "project".
	Namespace string                 `json:"namespace"`
	Access    []v1alpha1.RobotAccess `json:"access"`
}

// addRobot generates a Robot. project is nil for a system-level account.
// The account's own name follows prefix in its login name: robot$shop+ci with the prefix "shop+" is named ci.
func (b *builder) addRobot(ctx context.Context, project *v1alpha1.ResourceReference, account robot, prefix string) {
	_, name, hasPrefix := strings.Cut(account.Name, prefix)
	id := b.reserveNameInProject("Robot", project, cmp.Or(name, account.Name))

	if account.Editable != nil && !*account.Editable {
		b.omit(id, "it is a legacy robot account, which Harbor cannot edit")
		return
	}
	if !hasPrefix {
		b.omit(id, "only a Harbor administrator can read the prefix of its name")
		return
	}

	spec := v1alpha1.RobotSpec{
		OwnedSpec:   b.adoptionSpec(),
		Name:        id.specName,
		Level:       account.Level,
		Description: account.Description,
		Disable:     nilIfZero(account.Disable),
		Duration:    account.Duration,
	}

	sortPermissions(account.Permissions)
	for _, permission := range account.Permissions {
		projectRef := b.projects[permission.Namespace]
		isForOneProject := permission.Kind == "project" && permission.Namespace != "*"
		if isForOneProject && projectRef == nil {
			b.omit(id, fmt.Sprintf("it has permissions in project %q, which is not imported", permission.Namespace))
			return
		}

		spec.Permissions = append(spec.Permissions, v1alpha1.RobotPermission{
			Kind:       permission.Kind,
			ProjectRef: projectRef,
			Access:     permission.Access,
		})
	}

	imported := b.addResource(ctx, id, &spec)
	if imported != nil && !account.Disable && account.isExpired(b.now) {
		b.warn(id, "the account has expired, so the Robot will report "+v1alpha1.ReasonTokenRefused+
			"; set spec.tokenNonce for a new token, or set spec.disable if the account is unused")
	}
}

// sortPermissions makes the output reproducible, because Harbor returns permissions in a different order each time.
func sortPermissions(permissions []permission) {
	slices.SortFunc(permissions, func(a, b permission) int { return cmp.Compare(a.Namespace, b.Namespace) })

	for _, permission := range permissions {
		slices.SortFunc(permission.Access, func(a, b v1alpha1.RobotAccess) int {
			return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Action, b.Action))
		})
	}
}
