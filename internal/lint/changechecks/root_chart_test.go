package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The chart root renders its own Application and the child db, which has a claim. If it stops rendering its own, the
// root prunes itself, and the finalizers then delete db and the claim.
func TestARootChartThatStopsRenderingItsOwnApplicationPrunesItself(t *testing.T) {
	rootChart := func(rootTemplate string, bootstrap Files) Files {
		return bootstrap.With(Files{
			"root/Chart.yaml":          "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"root/templates/root.yaml": rootTemplate,
			"root/templates/db.yaml": Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML(),
			"db/all.yaml": dataClaim,
		})
	}
	dropBootstrappedRoot := func(rootTemplate string) Files {
		return rootChart(Removed(rootTemplate), Files{"boot/root.yaml": rootTemplate})
	}
	rootInConfiguration := Files{
		".portcullis.yaml": "{version: 1, clusters: [{name: prod, rootCharts: [{path: root}]}]}",
	}
	cascadingRoot := Application{Name: "root", Metadata: ResourcesFinalizer, Path: "root", Spec: AutomatedPrune}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses a dropped root that a bootstrap file installed",
			Files:        dropBootstrappedRoot(cascadingRoot),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer renders Application argocd/root",
		},
		{
			Name:         "refuses a dropped root whose chart the configuration names",
			Files:        rootChart(Removed(cascadingRoot), rootInConfiguration),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer renders Application argocd/root",
		},
		{
			Name:  "accepts a dropped root without the finalizer",
			Files: dropBootstrappedRoot(pruningRootApplication("root")),
		},
		{
			Name: "accepts a dropped root with Prune=false",
			Files: dropBootstrappedRoot(Application{
				Name:        "root",
				Annotations: syncOptions("Prune=false"),
				Metadata:    ResourcesFinalizer,
				Path:        "root",
				Spec:        AutomatedPrune,
			}.YAML()),
		},
		{
			Name: "refuses a dropped root that is synced by hand",
			Files: dropBootstrappedRoot(Application{
				Name:     "root",
				Metadata: ResourcesFinalizer,
				Path:     "root",
			}.YAML()),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless it is left out of every manual prune",
		},
		{
			Name:  "accepts an edit that keeps the root",
			Files: rootChart(cascadingRoot+Added(EmptyConfigMap("a")), rootInConfiguration),
		},
		{
			Name: "refuses a dropped child",
			Files: rootChart(cascadingRoot, rootInConfiguration).With(Files{
				"root/templates/db.yaml": Removed(Application{
					Name:     "db",
					Metadata: ResourcesFinalizer,
					Path:     "db",
					Spec:     AutomatedPrune,
				}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "reports no loss if the chart does not render",
			Files:        rootChart(cascadingRoot+Added(`{{ fail "no" }}`), rootInConfiguration),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
		},
	})
}

// The chart still renders the root, so removing the bootstrap file deletes nothing.
func TestARootChartOutlivesTheFileThatInstalledIt(t *testing.T) {
	t.Parallel()
	root := Application{Name: "root", Metadata: ResourcesFinalizer, Path: "root", Spec: AutomatedPrune}.YAML()

	Case{
		Files: Files{
			"boot/root.yaml":           Removed(root),
			"root/Chart.yaml":          "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"root/templates/root.yaml": root,
			"root/templates/db.yaml": Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML(),
			"db/all.yaml": dataClaim,
		},
		WantNoMatch: "error: ",
	}.Check(t)
}
