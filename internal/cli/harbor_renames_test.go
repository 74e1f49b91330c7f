package cli_test

import "testing"

// When Flux prunes the resource with the former name, the operator deletes its object in Harbor.
func TestHarborRenamesThatDeleteAnObject(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	label := func(name, spec string) string {
		return harborYAML("Label", name, "scope: p, projectRef: {name: shop}, "+spec)
	}

	orphanedShop := harborYAML("Project", "shop", "deletionPolicy: Orphan")

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports a renamed user",
			before:      userYAML("ci", ""),
			after:       userYAML("release", ""),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "reports a user that is renamed by force",
			before:      userYAML("ci", ""),
			after:       userYAML("ci", "name: release"),
			fluxSpec:    "prune: true, force: true",
			wantFinding: "DeletedByRename",
		},
		{
			name:   "accepts a user that keeps its name in Harbor",
			before: userYAML("ci", ""),
			after:  userYAML("release", "name: ci"),
		},
		{
			name:   "accepts an orphaned user",
			before: userYAML("ci", "deletionPolicy: Orphan"),
			after:  userYAML("release", ""),
		},
		{
			name:     "accepts a user that is not pruned",
			before:   userYAML("ci", ""),
			after:    userYAML("release", ""),
			fluxSpec: "prune: false",
		},
		{
			name:   "accepts a different user in its place",
			before: userYAML("ci", ""),
			after:  harborYAML("User", "bob", "email: bob@example.com, passwordSecretRef: {name: bob, key: p}"),
		},
		{
			name:        "reports a renamed label",
			before:      shop + label("a", ""),
			after:       shop + label("b", ""),
			wantFinding: "DeletedByRename",
		},
		{
			name:   "accepts a label that keeps its name in Harbor",
			before: shop + label("a", ""),
			after:  shop + label("b", "name: a"),
		},
		{
			name:   "accepts a removed label",
			before: shop + label("a", "") + label("b", ""),
			after:  shop + label("c", "name: b"),
		},
		{
			name:        "reports a renamed project",
			before:      shop,
			after:       harborYAML("Project", "store", ""),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "recognises a renamed project by its member",
			before:      shop + guestYAML("shop", "bob"),
			after:       harborYAML("Project", "web", "public: true") + guestYAML("web", "bob"),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "recognises a project that gets a prefix",
			before:      shop + guestYAML("shop", "bob"),
			after:       harborYAML("Project", "team-shop", ""),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "reports a project that is renamed by force",
			before:      shop,
			after:       harborYAML("Project", "shop", "name: store"),
			fluxSpec:    "prune: true, force: true",
			wantFinding: "DeletedByRename",
		},
		{
			name:   "accepts an orphaned project",
			before: orphanedShop,
			after:  harborYAML("Project", "store", ""),
		},
		{
			name:   "accepts the project of another team in its place",
			before: shop + guestYAML("shop", "bob"),
			after:  harborYAML("Project", "web", "") + guestYAML("web", "eve"),
		},
	})
}
