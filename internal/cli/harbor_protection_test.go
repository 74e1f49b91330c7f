package cli_test

import "testing"

// A change is reported if it exposes images, retains fewer of them, or lets their tags be overwritten.
func TestHarborChangesThatWeakenAProject(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	shopRenamedInGit := harborYAML("Project", "store", "name: shop")
	tagRule := func(name, project, spec string) string {
		return harborYAML("ImmutableTagRule", name,
			"projectRef: {name: "+project+"}, tagSelectors: [{pattern: 'v*'}], "+spec)
	}

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports a project that becomes public",
			before:      shop,
			after:       harborYAML("Project", "shop", "public: true"),
			wantFinding: "ProjectMadePublic",
		},
		{
			name:        "reports it under a new resource name too",
			before:      shop,
			after:       harborYAML("Project", "store", "name: shop, public: true"),
			wantFinding: "ProjectMadePublic",
		},
		{
			name:   "accepts a new public project",
			before: shop,
			after:  shop + harborYAML("Project", "open", "public: true"),
		},
		{
			name:        "reports a renamed policy that keeps less",
			before:      shop + retentionYAML("a", "10"),
			after:       shop + retentionYAML("b", "2"),
			wantFinding: "RetentionKeepsLess",
		},
		{
			name:        "reports a removed rule",
			before:      shop + tagRule("v", "shop", ""),
			after:       shop,
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:        "reports a disabled rule",
			before:      shop + tagRule("v", "shop", ""),
			after:       shop + tagRule("v", "shop", "disabled: true"),
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:   "accepts an equal rule under a new name",
			before: shop + tagRule("v", "shop", ""),
			after:  shopRenamedInGit + tagRule("w", "store", "scopeSelectors: {repository: [{pattern: '**'}]}"),
		},
		{
			name:        "reports a rule that goes with its project",
			before:      shop + tagRule("v", "shop", ""),
			after:       harborYAML("Project", "other", ""),
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:        "reports the removed rule of an orphaned project",
			before:      harborYAML("Project", "shop", "deletionPolicy: Orphan") + tagRule("v", "shop", ""),
			after:       userYAML("ci", ""),
			wantFinding: "ImmutabilityRemoved",
		},
	})
}

func TestGarbageCollectionThatStartsToDeleteUntaggedArtifacts(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	validateHarborChanges(t, []harborChange{
		{
			name:        "reports that it is turned on",
			before:      gcScheduleYAML("a", ""),
			after:       gcScheduleYAML("a", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:        "reports the end of a dry run",
			before:      gcScheduleYAML("a", "delete_untagged: true, dry_run: true"),
			after:       gcScheduleYAML("a", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:   "accepts a dry run",
			before: gcScheduleYAML("a", ""),
			after:  gcScheduleYAML("a", "delete_untagged: true, dry_run: true"),
		},
		{
			name:        "reports a new schedule",
			before:      shop,
			after:       shop + gcScheduleYAML("a", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:        "reports it under a new resource name too",
			before:      gcScheduleYAML("a", ""),
			after:       gcScheduleYAML("b", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:   "accepts a renamed schedule that did so before",
			before: gcScheduleYAML("a", "delete_untagged: true"),
			after:  gcScheduleYAML("b", "delete_untagged: true"),
		},
	})
}
