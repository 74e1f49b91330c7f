package cli_test

import (
	"strings"
	"testing"
)

func TestPolicyTestSkipsNothingAndPrintsNamesAsText(t *testing.T) {
	const policy = `apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: few}
spec:
  validationActions: [Deny]
  matchConstraints: {resourceRules: [{apiGroups: [argoproj.io], apiVersions: ["*"], resources: [applications]}]}
  validations: [{expression: values.replicas < 3}]
`
	test := "apiVersion: test.portcullis.dev/v1alpha1\nkind: PolicyTest\npolicies: [../policy.yaml]\ncases: [{name: \"one\\n::error::\\e[2J\"}]\n" +
		"resource:\n  " + strings.ReplaceAll(argoApp("a", "web", "{}"), "\n", "\n  ")
	files := webChart().with(tree{"policy.yaml": policy, "tests/a.yaml": test})
	files.expect(t, "policy test tests", 0, "^1 passed, 0 failed", "!^::", "!\x1b")
	files.with(tree{"web/values.yaml": "replicas: 3"}).expect(t, "policy test tests", 1, "^0 passed, 1 failed", "!^::")
	files.with(tree{"tests/b.yaml": test + "a: b: c"}).expect(t, "policy test tests", 2, `tests/b.yaml:\d+: invalid YAML`)
	for _, broken := range []string{policy + "a: b: c", strings.Replace(policy, "[Deny]", "Deny", 1)} {
		files.with(tree{"policy.yaml": broken}).expect(t, "policy test tests", 2, "portcullis validate policy.yaml")
	}
}
