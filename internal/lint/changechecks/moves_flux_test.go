package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The old owner prunes a claim that moves, unless the new owner has taken it over by then. Only dependsOn ensures that
// order, and not while the old owner may still run a spec without it.
func TestAClaimMovesSafelyOnlyToAKustomizationThatAppliesFirst(t *testing.T) {
	type move struct{ oldOwnerSpec, newOwner string }
	// moveClaim moves a claim from the Kustomization apps to the folder storage.
	moveClaim := func(m move) Files {
		return FluxApps{Spec: "prune: true, " + m.oldOwnerSpec, Manifests: Removed(dataClaim)}.Files().With(Files{
			"clusters/prod/storage.yaml": m.newOwner,
			"storage/all.yaml":           EmptyConfigMap("storage") + Added(dataClaim),
		})
	}

	storageWithSpec := func(spec string) string {
		return Kustomization{Name: "storage", Path: "./storage", Spec: "prune: true, " + spec}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a move to an unrelated Kustomization",
			Files:        moveClaim(move{newOwner: storageWithSpec("")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "to Kustomization flux-system/storage; nothing ensures that .* takes it over first",
		},
		{
			Name:  "accepts a move to a dependency",
			Files: moveClaim(move{oldOwnerSpec: "dependsOn: [{name: storage}]", newOwner: storageWithSpec("")}),
		},
		{
			Name: "refuses a move to a dependency that the same commit declares",
			Files: moveClaim(move{
				oldOwnerSpec: Added("dependsOn: [{name: storage}]"),
				newOwner:     storageWithSpec(""),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name:         "refuses a move to a dependent",
			Files:        moveClaim(move{newOwner: storageWithSpec("dependsOn: [{name: apps}]")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "depends on the old one",
		},
		{
			Name:         "refuses a move to a suspended Kustomization",
			Files:        moveClaim(move{newOwner: storageWithSpec("suspend: true")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the new owner does not apply the commit by itself",
		},
		{
			Name:         "refuses a move to a new Kustomization",
			Files:        moveClaim(move{newOwner: Added(storageWithSpec(""))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the new owner does not exist yet",
		},
		{
			Name: "refuses a move to a new Kustomization even if the old owner waits for the root",
			Files: moveClaim(move{
				oldOwnerSpec: "dependsOn: [{name: flux-system}]",
				newOwner:     Added(storageWithSpec("")),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/storage takes it over first",
		},
		{
			Name: "refuses a move to a Kustomization that first needs a new path",
			Files: moveClaim(move{
				newOwner: Kustomization{
					Name: "storage",
					Path: Changed("./empty", "./storage"),
					Spec: "prune: true",
				}.YAML(),
			}).With(Files{"empty/all.yaml": EmptyConfigMap("storage")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the new owner does not have its new spec yet",
		},
	})
}
