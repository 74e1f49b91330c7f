package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The policy allows fewer than three replicas, and the chart defaults to one. The one case of the PolicyTest expects
// the release to be admitted. A file that cannot be read must fail the command.
func TestPolicyTestSkipsNothingAndPrintsNamesAsText(t *testing.T) {
	const policy = `apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: few}
spec:
  validationActions: [Deny]
  matchConstraints: {resourceRules: [{apiGroups: [argoproj.io], apiVersions: ["*"], resources: [applications]}]}
  validations: [{expression: values.replicas < 3}]
`
	// The name of the case has a CI command and a terminal escape, which must not be printed as they are.
	test := `apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [../policy.yaml]
cases: [{name: "one\n::error::\e[2J"}]
resource:
  ` + strings.ReplaceAll(argoApp{name: "a"}.yaml(), "\n", "\n  ")
	files := webChart().with(repoFiles{"policy.yaml": policy, "tests/a.yaml": test})

	const ciCommand = "^::"
	const terminalEscape = "\x1b"
	const invalidYAML = "a: b: c"
	tests := []struct {
		name         string
		edits        repoFiles
		wantExitCode int
		wantOutput   []outputCheck
	}{
		{
			name:         "passes if the policy admits the release",
			wantExitCode: cli.ExitOK,
			wantOutput: []outputCheck{
				matches("^1 passed, 0 failed"),
				doesNotMatch(ciCommand),
				doesNotMatch(terminalEscape),
			},
		},
		{
			name:         "fails if the policy denies the release",
			edits:        repoFiles{"web/values.yaml": "replicas: 3"},
			wantExitCode: cli.ExitFaults,
			wantOutput:   []outputCheck{matches("^0 passed, 1 failed"), doesNotMatch(ciCommand)},
		},
		{
			name:         "does not skip a test with invalid YAML",
			edits:        repoFiles{"tests/b.yaml": test + invalidYAML},
			wantExitCode: cli.ExitFailure,
			wantOutput:   []outputCheck{matches(`tests/b.yaml:\d+: invalid YAML`)},
		},
		{
			name:         "does not skip a policy with invalid YAML",
			edits:        repoFiles{"policy.yaml": policy + invalidYAML},
			wantExitCode: cli.ExitFailure,
			wantOutput:   []outputCheck{matches("portcullis validate policy.yaml")},
		},
		{
			name:         "does not skip a policy with a field of the wrong type",
			edits:        repoFiles{"policy.yaml": strings.Replace(policy, "[Deny]", "Deny", 1)},
			wantExitCode: cli.ExitFailure,
			wantOutput:   []outputCheck{matches("portcullis validate policy.yaml")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files.with(tt.edits).expectRun(t, "policy test tests", tt.wantExitCode, tt.wantOutput...)
		})
	}
}
