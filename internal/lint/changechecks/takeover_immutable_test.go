package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A refused update fails for good if it holds back the removal of the release that owns the live object. A plain
// Deployment replaces that of a chart, and its selector is immutable. A Kustomization prunes the HelmRelease only after
// it has applied everything else.
func TestAManifestThatReplacesAChartsObjectMustKeepItsImmutableFields(t *testing.T) {
	deploymentSelecting := func(label string) string {
		return Workload{Kind: "Deployment", Name: "web", Namespace: "web", AppLabel: label, Image: "a:1"}.YAML()
	}
	release := "---\n" + HelmRelease{Name: "web"}.YAML()
	chart := WebChart(deploymentSelecting("chart"))

	RunCases(t, []Case{
		{
			Name: "refuses another selector",
			Files: TwoKustomizations{
				ManifestsA: Removed(release) + Added(deploymentSelecting("plain")),
			}.Files().With(chart),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "keep spec.selector as HelmRelease web/web has it",
		},
		{
			Name: "accepts the same selector",
			Files: TwoKustomizations{
				ManifestsA: Removed(release) + Added(deploymentSelecting("chart")),
			}.Files().With(chart),
		},
		{
			Name: "accepts another image",
			Files: TwoKustomizations{
				ManifestsA: Removed(release) +
					Added(Workload{
						Kind:      "Deployment",
						Name:      "web",
						Namespace: "web",
						AppLabel:  "chart",
						Image:     "a:2",
					}.YAML()),
			}.Files().With(chart),
		},
		{
			Name: "accepts another selector that Flux never applies",
			Files: TwoKustomizations{
				ManifestsA: Removed(release) +
					Added(Workload{
						Kind:        "Deployment",
						Name:        "web",
						Namespace:   "web",
						Annotations: fluxNeverUpdates,
						AppLabel:    "plain",
						Image:       "a:1",
					}.YAML()),
			}.Files().With(chart),
		},
		{
			Name: "accepts another selector under force",
			Files: TwoKustomizations{
				SpecA:      "force: true",
				ManifestsA: Removed(release) + Added(deploymentSelecting("plain")),
			}.Files().With(chart),
		},
		{
			// a removes the release whatever happens to b, whose retry then creates the Deployment.
			Name: "accepts another selector in an unrelated Kustomization",
			Files: TwoKustomizations{
				ManifestsA: Removed(release),
				ManifestsB: Added(deploymentSelecting("plain")),
			}.Files().With(chart),
		},
		{
			Name: "refuses another selector in a dependency of the release's owner",
			Files: TwoKustomizations{
				SpecA:      "dependsOn: [{name: b}]",
				ManifestsA: Removed(release),
				ManifestsB: Added(deploymentSelecting("plain")),
			}.Files().With(chart),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a chart that replaces a pruned manifest",
			Files: TwoKustomizations{
				ManifestsA: Removed(deploymentSelecting("plain")) + Added(release),
			}.Files().With(chart),
		},
		{
			Name: "refuses another selector if a value turns the chart's object off",
			Files: TwoKustomizations{
				ManifestsA: "---\n" +
					HelmRelease{Name: "web", Spec: "values: {own: " + Changed("true", "false") + "}"}.YAML() +
					Added(deploymentSelecting("plain")),
			}.Files().With(WebChart(EmptyConfigMap("a") + renderedIf(".Values.own", deploymentSelecting("chart")))),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}
