package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A claim moves from the Kustomization apps to storage. Each of them may apply the commit with its old or its new spec.
// The claim survives only if storage adopts it before apps prunes it. dependsOn makes a Kustomization wait until the
// other has applied the commit. Both get their specs from flux-system, so waiting for that rules out the old spec.
func TestAHandoverIsSafeOnlyIfEveryOrderOfSpecsKeepsTheClaim(t *testing.T) {
	type move struct{ appsSpec, newOwner string }
	moveClaim := func(m move) Files {
		return FluxApps{Spec: "prune: true, " + m.appsSpec, Manifests: Removed(dataClaim)}.Files().With(Files{
			"clusters/prod/storage.yaml": m.newOwner,
			"storage/all.yaml":           EmptyConfigMap("storage") + Added(dataClaim),
			"empty/all.yaml":             EmptyConfigMap("storage"),
		})
	}

	type pathChange struct{ appsSpec, newOwner string }
	// moveByNewPath leaves the claim in the old folder, so that apps drops it only with its new spec.
	moveByNewPath := func(p pathChange) Files {
		return moveClaim(move{newOwner: p.newOwner}).With(Files{
			"clusters/prod/apps.yaml": Kustomization{
				Name: "apps",
				Path: Changed("./apps", "./next"),
				Spec: "prune: true, " + p.appsSpec,
			}.YAML(),
			"apps/all.yaml": EmptyConfigMap("apps") + dataClaim,
			"next/all.yaml": EmptyConfigMap("apps"),
		})
	}

	moveAndRemoveApps := func(newOwner string) Files {
		return moveClaim(move{newOwner: newOwner}).With(Files{
			"clusters/prod/apps.yaml": Removed(Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML()),
			"apps/all.yaml":           dataClaim,
		})
	}
	storageWithSpec := func(spec string) string {
		return Kustomization{Name: "storage", Path: "./storage", Spec: "prune: true, " + spec}.YAML()
	}
	// With its old path, storage becomes ready without adopting the claim.
	storageWithNewPath := func(spec string) string {
		return Kustomization{
			Name: "storage",
			Path: Changed("./empty", "./storage"),
			Spec: "prune: true, " + spec,
		}.YAML()
	}

	RunCases(t, []Case{
		{
			Name: "accepts a dependency that takes the claim even with its old spec",
			Files: moveClaim(move{
				appsSpec: "dependsOn: [{name: storage}]",
				newOwner: storageWithSpec("timeout: " + Changed("1m", "2m")),
			}),
		},
		{
			Name:         "refuses a dependency that can be ready with its old path",
			Files:        moveClaim(move{appsSpec: "dependsOn: [{name: storage}]", newOwner: storageWithNewPath("")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name: "accepts a dependency that never runs with its old path",
			Files: moveClaim(move{
				appsSpec: "dependsOn: [{name: storage}]",
				newOwner: storageWithNewPath("dependsOn: [{name: flux-system}]"),
			}),
		},
		{
			Name: "accepts an old owner that gets its new path and the dependency together",
			Files: moveByNewPath(pathChange{
				appsSpec: Added("dependsOn: [{name: storage}]"),
				newOwner: storageWithSpec(""),
			}),
		},
		{
			Name:         "refuses an old owner with a new path but no dependency",
			Files:        moveByNewPath(pathChange{newOwner: Added(storageWithSpec(""))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name:         "refuses a new owner that the change suspends",
			Files:        moveClaim(move{newOwner: storageWithSpec(Added("suspend: true"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name:         "refuses a new owner whose old spec waits for the old owner",
			Files:        moveClaim(move{newOwner: storageWithSpec(Removed("dependsOn: [{name: apps}]"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "depends on the old one",
		},
		{
			// The old spec does not wait, so storage may still come first, but nothing ensures it.
			Name:         "refuses a new owner whose new spec waits for the old owner",
			Files:        moveClaim(move{newOwner: storageWithSpec(Added("dependsOn: [{name: apps}]"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name:         "refuses an added owner that waits for the old owner",
			Files:        moveClaim(move{newOwner: Added(storageWithSpec("dependsOn: [{name: apps}]"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "depends on the old one",
		},
		{
			Name:         "refuses the removal of the old owner",
			Files:        moveAndRemoveApps(storageWithSpec("")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "flux-system/apps is removed.*storage takes it over first",
		},
		{
			Name:         "refuses the replacement of the old owner by an added one",
			Files:        moveAndRemoveApps(Added(storageWithSpec(""))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "is replaced by Kustomization flux-system/storage; to keep",
		},
		{
			Name:         "refuses a new owner that the old owner applies",
			Files:        moveByNewPath(pathChange{}).With(Files{"next/storage.yaml": storageWithSpec("")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput: "it moves from Kustomization flux-system/apps, which prunes it, " +
				"to Kustomization flux-system/storage; the new owner does not exist yet",
		},
	})
}
