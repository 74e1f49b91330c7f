package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Kustomization may apply a commit before its parent gives it the new spec, unless it depends on that parent. Every
// case removes a claim from the files. The Kustomization is apps, and its parent is the root flux-system.
func TestAKustomizationMayPruneARemovedClaimWithItsOldSpec(t *testing.T) {
	pruningTurnedOff := "prune: " + Changed("true", "false")
	pruningTurnedOn := "prune: " + Changed("false", "true")

	RunCases(t, []Case{
		{
			Name:         "refuses a removal that also turns pruning off",
			Files:        FluxApps{Spec: pruningTurnedOff, Manifests: Removed(dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "apps.yaml:5:(?s:.*)commit the change to spec.prune first",
		},
		{
			Name: "accepts turning pruning off if the Kustomization waits for its parent",
			Files: FluxApps{
				Spec:      pruningTurnedOff + ", dependsOn: [{name: flux-system}]",
				Manifests: Removed(dataClaim),
			}.Files(),
		},
		{
			Name: "refuses turning pruning off if only the new spec waits for the parent",
			Files: FluxApps{
				Spec:      "prune: " + Changed("true", "false, dependsOn: [{name: flux-system}]"),
				Manifests: Removed(dataClaim),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			// A suspended spec applies nothing, so only the new one sees the removal.
			Name: "accepts turning pruning off if the old spec is suspended",
			Files: FluxApps{
				Spec:      "prune: " + Changed("true, suspend: true", "false"),
				Manifests: Removed(dataClaim),
			}.Files(),
		},
		{
			Name: "refuses a removal that also suspends the Kustomization",
			Files: FluxApps{
				Spec:      "prune: true" + Added(", suspend: true"),
				Manifests: Removed(dataClaim),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.suspend: PersistentVolumeClaim web/data is deleted",
		},
		{
			Name:  "accepts a removal if pruning was already off",
			Files: FluxApps{Spec: "prune: false", Manifests: Removed(dataClaim)}.Files(),
		},
		{
			// If the old spec runs first, Flux forgets the claim without deleting it. So the loss is not certain.
			Name:         "warns of a removal that also turns pruning on",
			Files:        FluxApps{Spec: pruningTurnedOn, Manifests: Removed(dataClaim)}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "old spec, which does not prune",
		},
		{
			Name: "refuses turning pruning on if the Kustomization waits for its parent",
			Files: FluxApps{
				Spec:      pruningTurnedOn + ", dependsOn: [{name: flux-system}]",
				Manifests: Removed(dataClaim),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses turning pruning off if the Kustomization waits only for a sibling",
			Files: FluxApps{
				Spec:      pruningTurnedOff + ", dependsOn: [{name: base}]",
				Manifests: Removed(dataClaim),
			}.Files().With(Files{
				"clusters/prod/base.yaml": Kustomization{Name: "base", Path: "./base", Spec: "prune: true"}.YAML(),
				"base/all.yaml":           EmptyConfigMap("base"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "flux-system/apps is updated while it waits for its dependencies",
		},
		{
			Name: "refuses turning pruning off in a root that applies itself",
			Files: Files{
				"clusters/prod/sync.yaml": fluxRootWithSpec(pruningTurnedOff),
				"clusters/prod/data.yaml": Removed(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "flux-system/flux-system applies this commit before it gets the change",
		},
	})
}
