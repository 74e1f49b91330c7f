package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With reconcileStrategy: Revision, even an unrelated commit upgrades a release. This chart needs a password for that.
func TestEveryCommitUpgradesAReleaseWithTheRevisionStrategy(t *testing.T) {
	failsOnUpgrade := EmptyConfigMap("web") +
		`{{ if and .Release.IsUpgrade (not .Values.password) }}{{ fail "give the password" }}{{ end }}`

	type release struct{ strategy, values string }
	unrelatedCommit := func(r release) Files {
		files := FluxRelease{
			Template:      failsOnUpgrade,
			Spec:          "values: {" + r.values + "}",
			WithNamespace: true,
		}.Files().With(Files{"apps/more.yaml": EmptyConfigMap(Changed("a", "b"))})
		return files.With(Files{"apps/web.yaml": strings.Replace(files["apps/web.yaml"], "Revision", r.strategy, 1)})
	}

	RunCases(t, []Case{
		{
			Name:         "warns of an upgrade that already fails with every commit",
			Files:        unrelatedCommit(release{strategy: "Revision"}),
			WantFindings: []string{"warning RenderFailed"},
			WantOutput:   "any other commit fails in the same way",
		},
		{
			Name:         "refuses a switch to the Revision strategy",
			Files:        unrelatedCommit(release{strategy: Changed("ChartVersion", "Revision")}),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
			WantOutput:   "every commit starts an upgrade",
		},
		{
			Name: "warns of a new release whose first upgrade will fail",
			Files: unrelatedCommit(release{strategy: "Revision"}).With(Files{
				"apps/web.yaml": Added(HelmRelease{Name: "web"}.YAML()),
			}),
			WantFindings: []string{"warning RenderFailed"},
			WantOutput:   "the next commit fails",
		},
		{
			Name:  "accepts a change that adds the password",
			Files: unrelatedCommit(release{strategy: "Revision", values: Added("password: correct-horse")}),
		},
		{
			Name:  "accepts a commit under the ChartVersion strategy",
			Files: unrelatedCommit(release{strategy: "ChartVersion"}),
		},
	})
}
