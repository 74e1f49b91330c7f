package cli_test

import (
	"strings"
	"testing"
)

// When Flux prunes the resource with the former name, the operator deletes its object in Harbor.
// validate --base warns of that if a new resource resembles the removed one. The name in Harbor is spec.name, or else
// that of the resource. With "force: true", Flux recreates a resource whose spec.name changes.
func TestHarborRenamesThatDeleteAnObject(t *testing.T) {
	shop := projectYAML("shop")
	label := func(name string, specFields ...string) string {
		return harborYAML("Label", name, "scope: p, projectRef: {name: shop}, "+strings.Join(specFields, ", "))
	}

	orphanedShop := projectYAML("shop", "deletionPolicy: Orphan")

	validateHarborChanges(t, []harborChange{
		{
			name:         "refuses a renamed user",
			before:       userYAML("ci"),
			after:        userYAML("release"),
			wantFinding:  "DeletedByRename",
			wantExitCode: 1,
		},
		{
			name:              "refuses a user that is renamed by force",
			before:            userYAML("ci"),
			after:             userYAML("ci", "name: release"),
			kustomizationSpec: "prune: true, force: true",
			wantFinding:       "DeletedByRename",
			wantExitCode:      1,
		},
		{
			name:        "accepts a user that keeps its name in Harbor",
			before:      userYAML("ci"),
			after:       userYAML("release", "name: ci"),
			wantFinding: noFinding,
		},
		{
			name:        "accepts an orphaned user",
			before:      userYAML("ci", "deletionPolicy: Orphan"),
			after:       userYAML("release"),
			wantFinding: noFinding,
		},
		{
			name:              "accepts a user that is not pruned",
			before:            userYAML("ci"),
			after:             userYAML("release"),
			kustomizationSpec: "prune: false",
			wantFinding:       noFinding,
		},
		{
			name:        "accepts a different user in its place",
			before:      userYAML("ci"),
			after:       harborYAML("User", "bob", "email: bob@example.com, passwordSecretRef: {name: bob, key: p}"),
			wantFinding: noFinding,
		},
		{
			name:         "refuses a renamed label",
			before:       shop + label("a"),
			after:        shop + label("b"),
			wantFinding:  "DeletedByRename",
			wantExitCode: 1,
		},
		{
			name:        "accepts a label that keeps its name in Harbor",
			before:      shop + label("a"),
			after:       shop + label("b", "name: a"),
			wantFinding: noFinding,
		},
		{
			name:        "accepts a removed label",
			before:      shop + label("a") + label("b"),
			after:       shop + label("c", "name: b"),
			wantFinding: noFinding,
		},
		{
			name:        "reports a renamed project",
			before:      shop,
			after:       projectYAML("store"),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "recognises a renamed project by its member",
			before:      shop + guest{project: "shop", user: "bob"}.yaml(),
			after:       projectYAML("web", "public: true") + guest{project: "web", user: "bob"}.yaml(),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "recognises a project that gets a prefix",
			before:      shop + guest{project: "shop", user: "bob"}.yaml(),
			after:       projectYAML("team-shop"),
			wantFinding: "DeletedByRename",
		},
		{
			name:              "reports a project that is renamed by force",
			before:            shop,
			after:             projectYAML("shop", "name: store"),
			kustomizationSpec: "prune: true, force: true",
			wantFinding:       "DeletedByRename",
		},
		{
			name:        "accepts an orphaned project",
			before:      orphanedShop,
			after:       projectYAML("store"),
			wantFinding: noFinding,
		},
		{
			name:        "accepts the project of another team in its place",
			before:      shop + guest{project: "shop", user: "bob"}.yaml(),
			after:       projectYAML("web") + guest{project: "web", user: "eve"}.yaml(),
			wantFinding: noFinding,
		},
	})
}
