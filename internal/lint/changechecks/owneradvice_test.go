package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Protecting a removed owner does not help if the change also removes the files that it needs.
func TestAdviceKeepsAnOwnerOnlyIfThatKeepsTheData(t *testing.T) {
	const adviceWithoutAnnotation = "among the manifests that it applies; to accept"
	removeRootAbove := func(claim string) Files {
		return Files{
			"apps/root.yaml": Removed(Application{
				Name:     "root",
				Metadata: ResourcesFinalizer,
				Path:     "apps",
				Spec:     AutomatedPrune,
			}.YAML()),
			"apps/db.yaml": Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML(),
			"db/all.yaml": EmptyConfigMap("db") + claim,
		}
	}
	removedOwnerOfRelease := FluxApps{
		Spec:      "prune: true",
		Manifests: "---\n" + HelmRelease{Name: "web"}.YAML(),
	}.Files().With(Files{
		"clusters/prod/apps.yaml": Removed(Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML()),
	})

	RunCases(t, []Case{
		{
			Name:         "annotates the root if only the root is removed",
			Files:        removeRootAbove(dataClaim),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "or first deploy this annotation on Application argocd/root",
		},
		{
			Name:         "offers no annotation if the claim is removed too",
			Files:        removeRootAbove(Removed(dataClaim)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceWithoutAnnotation,
		},
		{
			Name: "offers no annotation if the root's source is removed too",
			Files: Files{
				"clusters/prod/sync.yaml": Removed(FluxBootstrap("prod")),
				"clusters/prod/data.yaml": dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceWithoutAnnotation,
		},
		{
			Name:         "annotates a release whose chart stays",
			Files:        removedOwnerOfRelease.With(WebChart(dataClaim)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "first deploy this annotation on HelmRelease",
		},
		{
			Name:         "annotates the claim if the chart is removed too",
			Files:        removedOwnerOfRelease.With(removedFiles(WebChart(dataClaim))),
			WantExitCode: 1,
			WantFindings: []string{"error ChartNotFound", "error DataLoss"},
			WantMatch:    "first deploy this annotation on PersistentVolumeClaim [^;]*: helm.sh/resource-policy: keep",
		},
	})
}

// Removing an Application first keeps it from pruning the claim, unless its finalizer then deletes the claim.
func TestAdviceRemovesAnApplicationFirstOnlyIfThatKeepsTheData(t *testing.T) {
	removeWithRootAndClaim := func(db Application) Files {
		root := pruningRootApplication("apps")

		return Files{
			Changed("apps/all.yaml", "gone/all.yaml"): Removed(root + db.YAML()),
			"db/all.yaml": EmptyConfigMap("db") + Removed(dataClaim),
		}
	}

	RunCases(t, []Case{
		{
			Name:         "removes an Application without the finalizer first",
			Files:        removeWithRootAndClaim(Application{Name: "db", Path: "db", Spec: AutomatedPrune}),
			WantExitCode: 1,
			WantFindings: []string{"warning SpecNotApplied", "error DataLoss"},
			WantOutput:   "; remove Application argocd/db in a commit of its own",
		},
		{
			Name: "annotates the claim of an Application with the finalizer",
			Files: removeWithRootAndClaim(Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}),
			WantExitCode: 1,
			WantFindings: []string{"warning SpecNotApplied", "error DataLoss"},
			WantOutput:   "; to keep it, first deploy this annotation",
		},
	})
}
