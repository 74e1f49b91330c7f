package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The Kustomization stays in the cluster, and its kustomization.yaml lists a file that has moved away.
func TestAProtectedKustomizationThatLosesItsFilesGetsAWarning(t *testing.T) {
	t.Parallel()

	Case{
		Files: FluxApps{}.Files().With(Files{
			"clusters/prod/apps.yaml": Removed(withPruneDisabled(Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true",
			})),
			// The empty text drops the file that FluxApps would write.
			"apps/all.yaml":                          "",
			Changed("apps/all.yaml", "new/all.yaml"): EmptyConfigMap("a"),
			"apps/kustomization.yaml":                "resources: [all.yaml]",
		}),
		WantExitCode: 1,
		WantFindings: []string{"error ManifestInvalid", "warning SpecNotApplied"},
		WantOutput:   "flux-system/apps is removed from the repository",
	}.Check(t)
}

// An owner that is protected from pruning stays in the cluster, and no longer finds its folder.
func TestAnOwnerRemovedWithItsFolderGetsAWarningOnlyIfItKeepsRunning(t *testing.T) {
	renamedFolder := Files{Changed("old/all.yaml", "new/all.yaml"): EmptyConfigMap("a")}

	RunCases(t, []Case{
		{
			Name: "warns of an Application with Prune=false",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: Removed(Application{
					Name:        "old",
					Annotations: syncOptions("Prune=false"),
					Path:        "old",
					Spec:        AutomatedPrune,
				}.YAML()),
			}.Files().With(renamedFolder),
			WantFindings: []string{"warning SpecNotApplied"},
		},
		{
			Name: "accepts a Kustomization that is pruned",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(Kustomization{Name: "old", Path: "./old", Spec: "prune: true"}.YAML()),
			}.Files().With(renamedFolder),
		},
		{
			Name: "accepts a protected Kustomization that another owner gives the new path",
			Files: TwoKustomizations{
				ManifestsA: Removed(withPruneDisabled(Kustomization{Name: "old", Path: "./old", Spec: "prune: true"})),
				ManifestsB: Added(withPruneDisabled(Kustomization{Name: "old", Path: "./new", Spec: "prune: true"})),
			}.Files().With(renamedFolder),
		},
	})
}
