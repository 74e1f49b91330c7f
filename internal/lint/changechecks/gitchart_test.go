package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// By default Flux packages a chart only when its version changes. New values and a new chart arrive in either order.
func TestAChartInGitIsDeployedOnlyWithANewVersion(t *testing.T) {
	claimIf := func(condition string) string {
		return EmptyConfigMap("web") + "{{ if " + condition + " }}\n" + dataClaim + "{{ end }}"
	}
	claimUnderRenamedKey := claimIf(Changed(".Values.old", ".Values.new"))

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "warns of an edited template without a new version",
			Files: gitChartRelease{
				Template: ConfigMap{Data: "a: " + Changed("b", "c")}.YAML(),
				Values:   "{}",
				Version:  "1.0.0",
			}.Files(),
			WantFindings: []string{"warning ChartNotDeployed"},
			WantOutput:   "Chart.yaml:3", // The line of the unchanged version.
		},
		{
			Name: "accepts an edited comment without a new version",
			Files: gitChartRelease{
				Template: "{{/* " + Changed("a", "b") + " */}}\n" + ConfigMap{Data: "a: b"}.YAML(),
				Values:   "{}",
				Version:  "1.0.0",
			}.Files(),
		},
		{
			Name: "refuses a loss that waits for the next version",
			Files: gitChartRelease{
				Template: EmptyConfigMap("web") + Removed(dataClaim),
				Values:   "{}",
				Version:  "1.0.0",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning ChartNotDeployed"},
			WantOutput:   "once the chart is deployed",
		},
		{
			Name: "refuses new values that drop the claim from the deployed chart",
			Files: gitChartRelease{
				Template: claimUnderRenamedKey,
				Values:   "{" + Changed("old", "new") + ": true}",
				Version:  "1.0.0",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning ChartNotDeployed"},
		},
		{
			Name: "refuses a key renamed in both the chart and the values",
			Files: gitChartRelease{
				Template: claimUnderRenamedKey,
				Values:   "{" + Changed("old", "new") + ": true}",
				Version:  Changed("1.0.0", "1.1.0"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "before the new chart arrives(?s:.*)first deploy this annotation",
		},
		{
			Name: "refuses a renamed value even if the new chart reads both keys",
			Files: gitChartRelease{
				Template: claimIf(Changed(".Values.old", "or .Values.old .Values.new")),
				Values:   "{" + Changed("old", "new") + ": true}",
				Version:  Changed("1.0.0", "1.1.0"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "commit the chart first",
		},
		{
			Name: "refuses a renamed key even if the new values have both keys",
			Files: gitChartRelease{
				Template: claimUnderRenamedKey,
				Values:   "{old: true" + Added(", new: true") + "}",
				Version:  Changed("1.0.0", "1.1.0"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"warning ValueDropped", "error DataLoss"},
			WantOutput:   "commit the new values first",
		},
		{
			Name: "accepts a new version with an unrelated value",
			Files: gitChartRelease{
				Template: claimIf(".Values.old") + Added("\n# b"),
				Values:   "{old: true, a: " + Changed("1", "2") + "}",
				Version:  Changed("1.0.0", "1.1.0"),
			}.Files(),
		},
		{
			Name: "refuses a renamed key if every revision is deployed",
			Files: FluxRelease{
				Template: claimUnderRenamedKey,
				Spec:     "values: {" + Changed("old", "new") + ": true}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that the new values arrive first",
		},
	})
}

// The new values are deployed, but the edited template is not.
func TestTheDiffLeavesOutAChartEditWithoutANewVersion(t *testing.T) {
	files := gitChartRelease{
		Template: ConfigMap{Data: "a: " + Changed("before", "after") + ", b: '{{ .Values.b }}'"}.YAML(),
		Values:   "{b: " + Changed("one", "two") + "}",
		Version:  "1.0.0",
	}.Files()

	output, exitCode := RunCommand(t, files.Write(t), "diff")

	expectExitCode(t, output, exitCode, 0)
	expectContains(t, output, "data.b")
	expectLacks(t, output, "data.a")
}

// gitChartRelease is a cluster with a release that deploys charts/web only when its version changes.
type gitChartRelease struct {
	Template string
	Values   string
	Version  string
}

func (g gitChartRelease) Files() Files {
	return FluxRelease{Template: g.Template}.Files().With(Files{
		"apps/web.yaml":         withChartVersionStrategy(HelmRelease{Name: "web", Spec: "values: " + g.Values}.YAML()),
		"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + g.Version + "\n",
	})
}
