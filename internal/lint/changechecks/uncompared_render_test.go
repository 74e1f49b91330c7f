package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Without the objects of the base, nobody can tell what a change deletes. Exit code 2 says that the check is
// incomplete.
func TestAnEditOfAReleaseThatDidNotRenderIsNotCompared(t *testing.T) {
	const failingTemplate = `{{ fail "no" }}`

	RunCases(t, []Case{
		{
			Name:         "refuses a change that breaks the render",
			Files:        FluxRelease{Template: dataClaim + Added(failingTemplate), WithNamespace: true}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
			WantNoMatch:  "NotCompared",
		},
		{
			Name:         "cannot check a change that repairs the render",
			Files:        FluxRelease{Template: Removed(dataClaim + failingTemplate), WithNamespace: true}.Files(),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantMatch:    `base revision does not render.*\[NotCompared\]`,
		},
		{
			Name:         "cannot check an edit of a chart that still fails",
			Files:        FluxRelease{Template: Removed(dataClaim) + failingTemplate, WithNamespace: true}.Files(),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   "the change is not compared, because neither revision renders",
		},
		{
			Name: "accepts an edit beside a failing release",
			Files: FluxRelease{Template: failingTemplate, WithNamespace: true}.Files().With(Files{
				"apps/more.yaml": Added(EmptyConfigMap("more")),
			}),
			WantOutput:  "1 existing",
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "cannot check the removal of a failing release",
			Files: FluxRelease{Template: failingTemplate, WithNamespace: true}.Files().With(Files{
				"apps/web.yaml": EmptyConfigMap("a") + "---\n" + Removed(HelmRelease{Name: "web"}.YAML()),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   "cannot tell which objects the removal of this release deletes",
		},
		{
			Name: "refuses a change that breaks the build, and reports no loss",
			Files: FluxRelease{Template: dataClaim, WithNamespace: true}.Files().With(Files{
				"apps/kustomization.yaml": "resources: [web.yaml" + Added(", gone.yaml") + "]\n",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantNoMatch:  "DataLoss",
		},
	})
}
