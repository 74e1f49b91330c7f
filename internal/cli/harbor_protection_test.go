package cli_test

import (
	"strings"
	"testing"
)

// A change is reported if it exposes images, retains fewer of them, or lets their tags be overwritten.
// Each case runs validate --base on resources that Flux applies and prunes. The name in Harbor is spec.name, or else
// that of the resource.
func TestHarborChangesThatWeakenAProject(t *testing.T) {
	shop := projectYAML("shop")
	shopAsResourceStore := projectYAML("store", "name: shop")
	tagRule := func(name, project string, specFields ...string) string {
		return harborYAML("ImmutableTagRule", name,
			"projectRef: {name: "+project+"}, tagSelectors: [{pattern: 'v*'}], "+strings.Join(specFields, ", "))
	}
	shopTagRule := tagRule("v", "shop")

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports a project that becomes public",
			before:      shop,
			after:       projectYAML("shop", "public: true"),
			wantFinding: "ProjectMadePublic",
		},
		{
			name:        "reports it under a new resource name too",
			before:      shop,
			after:       projectYAML("store", "name: shop, public: true"),
			wantFinding: "ProjectMadePublic",
		},
		{
			name:        "accepts a new public project",
			before:      shop,
			after:       shop + projectYAML("open", "public: true"),
			wantFinding: noFinding,
		},
		{
			name:        "reports a renamed policy that keeps less",
			before:      shop + shopRetention{name: "a", keepLatest: 10}.yaml(),
			after:       shop + shopRetention{name: "b", keepLatest: 2}.yaml(),
			wantFinding: "RetentionKeepsLess",
		},
		{
			name:        "reports a removed rule",
			before:      shop + shopTagRule,
			after:       shop,
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:        "reports a disabled rule",
			before:      shop + shopTagRule,
			after:       shop + tagRule("v", "shop", "disabled: true"),
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:        "accepts an equal rule under a new name",
			before:      shop + shopTagRule,
			after:       shopAsResourceStore + tagRule("w", "store", "scopeSelectors: {repository: [{pattern: '**'}]}"),
			wantFinding: noFinding,
		},
		{
			name:        "reports a rule that goes with its project",
			before:      shop + shopTagRule,
			after:       projectYAML("other"),
			wantFinding: "ImmutabilityRemoved",
		},
		{
			name:        "reports the removed rule of an orphaned project",
			before:      projectYAML("shop", "deletionPolicy: Orphan") + shopTagRule,
			after:       userYAML("ci"), // Only an unrelated resource is left.
			wantFinding: "ImmutabilityRemoved",
		},
	})
}

// With delete_untagged, Harbor also deletes images that are pulled only by digest. A dry run deletes nothing.
func TestGarbageCollectionThatStartsToDeleteUntaggedArtifacts(t *testing.T) {
	shop := projectYAML("shop")
	validateHarborChanges(t, []harborChange{
		{
			name:        "reports that it is turned on",
			before:      gcScheduleYAML("a"),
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
			name:        "accepts a dry run",
			before:      gcScheduleYAML("a"),
			after:       gcScheduleYAML("a", "delete_untagged: true, dry_run: true"),
			wantFinding: noFinding,
		},
		{
			name:        "reports a new schedule",
			before:      shop,
			after:       shop + gcScheduleYAML("a", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:        "reports it under a new resource name too",
			before:      gcScheduleYAML("a"),
			after:       gcScheduleYAML("b", "delete_untagged: true"),
			wantFinding: "UntaggedDeleted",
		},
		{
			name:        "accepts a renamed schedule that did so before",
			before:      gcScheduleYAML("a", "delete_untagged: true"),
			after:       gcScheduleYAML("b", "delete_untagged: true"),
			wantFinding: noFinding,
		},
	})
}
