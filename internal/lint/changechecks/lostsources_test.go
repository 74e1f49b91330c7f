package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A removed owner that nothing prunes keeps running, and fails once its files are gone.
func TestAnOwnerThatOutlivesItsFilesGetsAWarning(t *testing.T) {
	removeRelease := func(kustomizationSpec string) Files {
		return FluxApps{Spec: kustomizationSpec, Manifests: Removed("---\n" + HelmRelease{Name: "web"}.YAML())}.Files()
	}

	RunCases(t, []Case{
		{
			Name: "warns of the removal of the only Flux root",
			Files: Files{
				inRemovedFolder("clusters/prod/sync.yaml"): Removed(FluxBootstrap("prod") + dataClaim),
				"apps/all.yaml": EmptyConfigMap("a"),
			},
			WantFindings: []string{"warning SpecNotApplied"},
			WantOutput:   "unless the cluster is retired",
		},
		{
			Name: "warns of the removal of the only Argo CD root",
			Files: Files{
				inRemovedFolder("apps/all.yaml"): Removed(
					Application{
						Name:     "root",
						Metadata: ResourcesFinalizer,
						Path:     "apps",
						Spec:     AutomatedPrune,
					}.YAML() + dataClaim,
				),
				"rest/all.yaml": EmptyConfigMap("a"),
			},
			WantFindings: []string{"warning SpecNotApplied"},
			WantOutput:   "unless the cluster is retired",
		},
		{
			Name:         "warns of an unpruned release whose chart is removed",
			Files:        removeRelease("prune: false").With(removedFiles(WebChart(dataClaim))),
			WantFindings: []string{"warning SpecNotApplied"},
			WantOutput:   "no longer finds its chart",
		},
		{
			Name:  "accepts an unpruned release whose chart stays",
			Files: removeRelease("prune: false").With(WebChart(dataClaim)),
		},
		{
			Name:         "reports only the loss if the release is pruned",
			Files:        removeRelease("prune: true").With(removedFiles(WebChart(dataClaim))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}

// The root no longer finds its folder, but the Kustomization apps still applies every commit. The folder is renamed
// while spec.path stays clusters/prod. Exit code 2 says that the check is incomplete.
func TestChildrenKeepPruningWhileTheirRootFails(t *testing.T) {
	renameRootFolder := func(appsSpec, manifests string) Files {
		return Files{
			Changed("clusters/prod/sync.yaml", "clusters/live/sync.yaml"): FluxBootstrap("prod"),
			Changed("clusters/prod/apps.yaml", "clusters/live/apps.yaml"): Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: appsSpec,
			}.YAML(),
			"apps/all.yaml": EmptyConfigMap("apps") + manifests,
		}
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a removed claim",
			Files:        renameRootFolder("prune: true", Removed(dataClaim)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning NotBuilt"},
			WantOutput:   `"clusters/prod" not found`,
		},
		{
			Name:         "reports no loss if the claim stays",
			Files:        renameRootFolder("prune: true", dataClaim),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantOutput:   `"clusters/prod" not found`,
		},
		{
			Name:         "reports no loss if the child does not prune",
			Files:        renameRootFolder("prune: false", Removed(dataClaim)),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantOutput:   `"clusters/prod" not found`,
		},
	})
}

// The child blog gets the whole repository as its path, and so applies its own parent.
func TestTwoRootsThatApplyEachOtherPruneNothing(t *testing.T) {
	t.Parallel()

	Case{
		Files: FluxApps{Spec: "prune: true", Manifests: dataClaim}.Files().With(Files{
			"clusters/prod/blog.yaml": Kustomization{
				Name: "blog",
				Path: "./" + Removed("blog"),
				Spec: "prune: true, targetNamespace: web",
			}.YAML(),
			"blog/all.yaml": EmptyConfigMap("blog"),
		}),
		WantFindings: []string{"warning OwnerConflict", "warning OwnerConflict", "warning OwnerConflict"},
	}.Check(t)
}
