package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The root's chart renders the Application web, which may sync a commit before it gets its new spec.
func TestAnApplicationRenderedByAChartPrunesLikeAWrittenOne(t *testing.T) {
	webStopsPruning := Application{
		Name: "web",
		Path: "web",
		Spec: "syncPolicy: {automated: {prune: " + Changed("true", "false") + "}}",
	}.YAML()

	type children struct{ applications, webManifests string }
	rootChartWith := func(c children) Files {
		return Files{
			"root.yaml":                      pruningRootApplication("charts/root"),
			"charts/root/Chart.yaml":         "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/all.yaml": EmptyConfigMap("root") + c.applications,
			"apps/all.yaml":                  EmptyConfigMap("root"),
			"web/all.yaml":                   EmptyConfigMap("web") + c.webManifests,
		}
	}
	pruningWeb := Application{Name: "web", Path: "web", Spec: AutomatedPrune}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses a removed claim if the same commit turns pruning off",
			Files:        rootChartWith(children{applications: webStopsPruning, webManifests: Removed(dataClaim)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "templates/all.yaml", // The file with the Application's spec.
		},
		{
			Name: "refuses a removed claim",
			Files: rootChartWith(children{
				applications: pruningWeb,
				webManifests: Removed(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/all.yaml", // The file with the claim.
		},
		{
			Name: "refuses a removed Application with the finalizer",
			Files: rootChartWith(children{
				applications: Removed(Application{
					Name:     "web",
					Metadata: ResourcesFinalizer,
					Path:     "web",
					Spec:     AutomatedPrune,
				}.YAML()),
				webManifests: dataClaim,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer renders Application",
		},
		{
			// The old spec fails without its folder, and so prunes nothing.
			Name: "accepts a folder that moves along with the path",
			Files: rootChartWith(children{
				applications: Application{Name: "web", Path: Changed("a", "b"), Spec: AutomatedPrune}.YAML(),
			}).With(Files{Changed("a/all.yaml", "b/all.yaml"): EmptyConfigMap("a") + dataClaim}),
		},
		{
			// The new chart with the old values does not render the claim.
			Name: "refuses a key renamed in both the chart and the Application's values",
			Files: WebChart(
				EmptyConfigMap("web") + renderedIf(Changed(".Values.old", ".Values.new"), dataClaim),
			).With(Files{
				"root.yaml":              pruningRootApplication("charts/root"),
				"charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
				"charts/root/templates/web.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: "helm: {valuesObject: {" + Changed("old", "new") + ": true} }",
					Spec:   AutomatedPrune,
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "templates/web.yaml", // The file with the Application's values.
		},
	})
}
