package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A claim that moves survives only if its new owner adopts it before the old owner deletes it.
func TestAMoveThatTheNewOwnerMayNotTakeOverInTimeIsDataLoss(t *testing.T) {
	const failsOnShared = "syncPolicy: {automated: {prune: true}, syncOptions: [FailOnSharedResource=true]}"

	RunCases(t, []Case{
		{
			Name: "refuses a move into a chart",
			Files: FluxRelease{Template: EmptyConfigMap("chart") + Added(dataClaim)}.Files().With(Files{
				"apps/claim.yaml": Removed(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "it moves out of .*Helm leaves the labels",
		},
		{
			Name: "refuses a move out of a chart",
			Files: FluxRelease{Template: EmptyConfigMap("chart") + Removed(dataClaim)}.Files().With(Files{
				"apps/claim.yaml": Added(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer renders it; to keep it",
		},
		{
			Name: "refuses a move to an Application that fails on shared resources",
			Files: Files{
				"root.yaml": Application{Name: "a", Path: "a", Spec: AutomatedPrune}.YAML() +
					Application{Name: "b", Path: "b", Spec: failsOnShared}.YAML(),
				"a/all.yaml": EmptyConfigMap("a") + Removed(dataClaim),
				"b/all.yaml": EmptyConfigMap("b") + Added(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "FailOnSharedResource",
		},
		{
			Name: "refuses a move to a suspended dependency",
			Files: FluxApps{
				Spec:      "prune: true, dependsOn: [{name: storage}]",
				Manifests: Removed(dataClaim),
			}.Files().With(Files{
				"clusters/prod/storage.yaml": Kustomization{
					Name: "storage",
					Path: "./storage",
					Spec: "prune: true, suspend: true",
				}.YAML(),
				"storage/all.yaml": EmptyConfigMap("b") + Added(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a move to another cluster",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(dataClaim)}.Files().With(Files{
				"clusters/test/sync.yaml": FluxBootstrap("test") + Added(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name:         "refuses a removal from one of two owners",
			Files:        TwoKustomizations{ManifestsA: Removed(dataClaim), ManifestsB: dataClaim}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/b takes it over first",
		},
		{
			Name: "refuses a move from a chart to the root Application",
			Files: ArgoRelease{
				Template: EmptyConfigMap("chart") + Removed(dataClaim),
				Spec:     AutomatedPrune,
			}.Files().With(Files{"apps/claim.yaml": Added(dataClaim)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the release no longer renders it",
		},
	})
}
