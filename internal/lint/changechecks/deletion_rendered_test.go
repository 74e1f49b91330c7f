package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A chart can lose a claim through an upgrade, inside a kustomization, or as one of several sources.
func TestAClaimThatIsNoLongerRenderedIsDataLoss(t *testing.T) {
	applicationThatDropsItsChart := Object{
		APIVersion: "argoproj.io/v1alpha1",
		Kind:       "Application",
		Name:       "web",
		Namespace:  "argocd",
		Body: `spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  syncPolicy: {automated: {prune: true}}
  sources:
    ` + Removed("- {repoURL: https://git.example.com/fleet.git, path: charts/web}") + `
    - {repoURL: https://git.example.com/fleet.git, path: apps}`,
	}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses an upgrade of a chart that renders the claim only at install",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsInstall", dataClaim) + EmptyConfigMap(Changed("a", "b")),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "only at install, and this change upgrades.*kubectl annotate",
		},
		{
			Name: "refuses a claim removed from a chart that Kustomize inflates",
			Files: WebChart(EmptyConfigMap("a") + Removed(dataClaim)).With(Files{
				"kustomization.yaml": "helmCharts: [{name: web, releaseName: web}]",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "does not prune; to keep it, first deploy a setting that turns pruning off",
		},
		{
			Name: "refuses the removal of the source that has the claim",
			Files: WebChart(dataClaim).With(Files{
				"root.yaml":     applicationThatDropsItsChart,
				"apps/all.yaml": EmptyConfigMap("a"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
