package cli_test

import (
	"strings"
	"testing"
)

// A reference needs the resource, even if the object stays in Harbor.
func TestRemovingAHarborResourceThatIsStillReferenced(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	shopRenamedInGit := harborYAML("Project", "store", "name: shop")
	orphanedShop := harborYAML("Project", "shop", "deletionPolicy: Orphan")
	memberByRef := harborYAML("Member", "ci",
		"projectRef: {name: shop}, role: guest, memberUser: {userRef: {name: ci}}")
	systemRobot := strings.Replace(robotYAML("ci", "shop", ""), "level: project", "level: system", 1)

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports the project of a policy",
			before:      orphanedShop + retentionYAML("a", "3"),
			after:       retentionYAML("a", "3"),
			wantFinding: "ReferenceMissing",
		},
		{
			name:        "reports the project of a permission",
			before:      orphanedShop + systemRobot,
			after:       systemRobot,
			wantFinding: "ReferenceMissing",
		},
		{
			name:     "accepts a project that is not pruned",
			before:   orphanedShop + retentionYAML("a", "3"),
			after:    retentionYAML("a", "3"),
			fluxSpec: "prune: false",
		},
		{
			name:        "reports a reference to the former resource name",
			before:      shop + retentionYAML("a", "3"),
			after:       shopRenamedInGit + retentionYAML("a", "3"),
			wantFinding: "ReferenceMissing",
		},
		{
			name:        "reports the user of a member",
			before:      shop + userYAML("ci", "") + memberByRef,
			after:       shop + memberByRef,
			wantFinding: "ReferenceMissing",
		},
	})
}

// Pruning the resource in the former namespace deletes the object that the moved resource is meant to manage.
func TestMovingHarborResourcesToAnotherNamespace(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	inOtherNamespace := strings.NewReplacer("namespace: registry", "namespace: team").Replace
	orphanedShop := harborYAML("Project", "shop", "deletionPolicy: Orphan")

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports a moved project",
			before:      withConnection(shop, "a"),
			after:       inOtherNamespace(withConnection(shop, "a")),
			wantFinding: "DeletedByMove",
		},
		{
			name:        "reports a project that is orphaned only with the move",
			before:      withConnection(shop, "a"),
			after:       inOtherNamespace(withConnection(orphanedShop, "a")),
			wantFinding: "DeletedByMove",
		},
		{
			name:   "accepts a project that was orphaned before",
			before: withConnection(orphanedShop, "a"),
			after:  inOtherNamespace(withConnection(shop, "a")),
		},
		{
			name:        "reports the member of an orphaned project",
			before:      withConnection(orphanedShop+guestYAML("shop", "bob"), "a"),
			after:       inOtherNamespace(withConnection(shop+guestYAML("shop", "bob"), "a")),
			wantFinding: "DeletedByMove",
		},
		{
			name:   "accepts a different member",
			before: withConnection(orphanedShop+guestYAML("shop", "bob"), "a"),
			after:  inOtherNamespace(withConnection(shop+guestYAML("shop", "eve"), "a")),
		},
		{
			name:     "accepts a project that is not pruned",
			before:   withConnection(shop, "a"),
			after:    inOtherNamespace(withConnection(shop, "a")),
			fluxSpec: "prune: false",
		},
		{
			name:        "reports a move to another Harbor as a rename",
			before:      withConnection(shop, "a"),
			after:       inOtherNamespace(withConnection(shop, "b")),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "reports a move if the connection is not in Git",
			before:      shop,
			after:       inOtherNamespace(shop),
			wantFinding: "DeletedByMove",
		},
		{
			name:   "accepts a moved schedule",
			before: withConnection(gcScheduleYAML("a", ""), "a"),
			after:  inOtherNamespace(withConnection(gcScheduleYAML("a", ""), "a")),
		},
	})
}
