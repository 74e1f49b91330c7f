//go:build linux

package speed_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	// gitlabCore takes the entries of global.extraEnv.
	gitlabCore = `{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab}, spec: {
  version: {type: Static, version: 10.3.0}, hostname: gitlab.example.com,
  postgresql: {host: db.example.com, passwordSecretRef: {name: given, key: password}},
  redis: {host: redis.example.com, passwordSecretRef: {name: given, key: password}},
  objectStorage: {connectionSecretRef: {name: given, key: connection}},
  chart: {values: {global: {extraEnv: {%s}}}}}}
`
	// gitlabValues takes the entries of global.extraEnv.
	gitlabValues = `global:
  hosts: {domain: example.com}
  psql: {host: db.example.com, password: {secret: given, key: password}}
  redis: {host: redis.example.com, auth: {secret: given, key: password}}
  appConfig: {object_store: {enabled: true, connection: {secret: given, key: connection}}}
  extraEnv: {%s}
`
	releasePolicy = `apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: limit}
spec:
  validationActions: [Deny]
  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: [gitlabcores]}]}
  validations: [{message: too many objects, expression: "objects.size() < 1000"}]
`
)

func gitlabInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		variables := repeat("SETTING_%d: a, ", size)
		return writeWithCharts(tb, map[string]string{
			"gitlab.yaml": fmt.Sprintf(gitlabCore, variables),
			"values.yaml": fmt.Sprintf(gitlabValues, variables),
		})
	}

	return scaledInput{name: "variables of GitLab", small: 100, write: write, commands: []scaledCommand{
		{args: "validate --charts charts gitlab.yaml", wantOutput: "1 passed"},
		{args: "plan upgrade --charts charts --from 10.2.1 --to 10.3.0 gitlab.yaml", wantOutput: "10.3.0"},
		{
			args:       "import gitlab --charts charts --chart-version 10.3.0 -n gitlab -f values.yaml",
			wantOutput: "SETTING_99",
		},
	}}
}

func policyInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		const change = "- {name: case %[1]d, change: {spec: {hostname: gitlab%[1]d.example.com}}}\n"
		return writeWithCharts(tb, map[string]string{
			"tests/limit.yaml": releasePolicy,
			"tests/limit_test.yaml": "apiVersion: test.portcullis.dev/v1alpha1\nkind: PolicyTest\n" +
				"policies: [limit.yaml]\nresource: " + fmt.Sprintf(gitlabCore, "") + "cases:\n" + repeat(change, size),
		})
	}

	return scaledInput{name: "cases of a policy", small: 5, write: write, commands: []scaledCommand{
		{args: "policy test --charts charts tests", wantOutput: " 0 failed"},
	}}
}

func siphonInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		sample := readFile(tb, "../../config/samples/siphon_v2alpha1.yaml")
		labels := "      labels:\n" + repeat("        example.com/note-%d: a\n", size)
		siphon := strings.Replace(sample, "    values:\n", "    values:\n"+labels, 1)
		return writeWithCharts(tb, map[string]string{"siphon.yaml": siphon})
	}

	return scaledInput{name: "values of a Siphon", small: 300, write: write, commands: []scaledCommand{
		{args: "validate --charts charts siphon.yaml", wantOutput: "1 passed"},
		{args: "render --charts charts siphon.yaml", wantOutput: "kind: Deployment"},
	}}
}

func secretsInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		const entry = "  - {name: s%d, generators: [{type: random, key: secret, charset: alphanumeric, length: 64}]}\n"
		const header = "apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabSecrets\nmetadata: {name: gitlab}\n"
		return writeFiles(tb, map[string]string{"secrets.yaml": header + "spec:\n  secrets:\n" + repeat(entry, size)})
	}

	return scaledInput{name: "generated Secrets", small: 12, write: write, commands: []scaledCommand{
		{args: "plan secrets secrets.yaml", wantOutput: "s11"},
	}}
}
