//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// gitLabHelmRelease is the release prod/code, with the objects that the cases refer to. Its values are on line 8.
const gitLabHelmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: code, namespace: prod}
spec:
  chart: {spec: {chart: gitlab, version: 10.4.1, sourceRef: {kind: HelmRepository, name: charts}}}
  valuesFrom: [{kind: ConfigMap, name: servers}]
  values:
    global: {edition: ce}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: servers}
data:
  host: redis.internal
  values.yaml: |
    registry: {storage: {secret: registry-storage}}
    global:
      gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
      appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
      psql: {host: pg.example.com, password: {secret: pg, key: password}}
      redis: {host: redis.example.com}
---
{apiVersion: v1, kind: Secret, metadata: {name: private}, stringData: {host: hidden-host}}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: gitlab}
spec: {url: "oci://example.com/gitlab", ref: {tag: 10.4.1}}
`

// import gitlab turns a HelmRelease into a GitLabCore, and prints the steps that hand the release over.
func TestImportGitLabReadsAHelmRelease(t *testing.T) {
	runWithStdin := newStdinRunner(t)
	releaseReplacing := func(from, to string) string { return strings.Replace(gitLabHelmRelease, from, to, 1) }
	withSpec := func(field string) string { return releaseReplacing("spec:\n", "spec:\n  "+field+"\n") }
	withValuesFrom := func(ref string) string { return releaseReplacing("name: servers}]", "name: servers}, "+ref+"]") }
	withHostname := releaseReplacing("edition: ce", "hosts: {domain: example.org}")
	withVersionRange := releaseReplacing("10.4.1", "10.x")
	withoutNamespace := releaseReplacing(", namespace: prod", "")
	twoReleases := gitLabHelmRelease + "---\n" + releaseReplacing("name: code", "name: other")

	tests := []struct {
		name         string
		stdin        string
		args         string
		wantExitCode int
		wantOutput   []string
		wantOmitted  []string
	}{
		{
			name:  "keeps valuesFrom as a reference, and lists the steps",
			stdin: gitLabHelmRelease,
			args:  "-",
			wantOutput: []string{
				"name: code\n  namespace: prod",
				"version: 10.4.1",
				"edition: ce",
				"- kind: ConfigMap\n      name: servers",
				"No workload restarts",
				"First commit",
				"set spec.suspend: true on HelmRelease code",
				"give ConfigMap servers the label",
				"Second commit",
				"delete helmchart prod-code",
			},
			wantOmitted: []string{"pg.example.com"},
		},
		{
			name:       "reads a HelmRelease given with -f",
			stdin:      gitLabHelmRelease,
			args:       "-f -",
			wantOutput: []string{"First commit"},
		},
		{
			name:  "follows targetNamespace",
			stdin: withSpec("targetNamespace: git"),
			args:  "-",
			wantOutput: []string{
				"name: git-code\n  namespace: git",
				"copy it into namespace git",
				"label secret -n prod -l owner=helm,name=git-code --overwrite owner=portcullis",
			},
		},
		{
			name:       "follows releaseName and storageNamespace",
			stdin:      withSpec("releaseName: main\n  storageNamespace: helm"),
			args:       "-",
			wantOutput: []string{"label secret -n helm -l owner=helm,name=main"},
		},
		{
			name:        "leaves Helm's record in GitLab's namespace to the operator",
			stdin:       gitLabHelmRelease,
			args:        "-",
			wantOmitted: []string{"owner=helm"},
		},
		{
			name:       "uses a field of the spec for the values of the HelmRelease",
			stdin:      withHostname,
			args:       "-",
			wantOutput: []string{"hostname: gitlab.example.org"},
		},
		{
			name:       "keeps a variable where Flux substitutes it",
			stdin:      releaseReplacing("edition: ce", `extraEnv: {CLUSTER: "eu-${NAME}", API_TOKEN: "${TOKEN}"}`),
			args:       "-",
			wantOutput: []string{"CLUSTER: eu-${NAME}", "API_TOKEN: ${TOKEN}"},
		},
		{
			name:        "moves a variable whose default is a credential",
			stdin:       releaseReplacing("edition: ce", `extraEnv: {API_TOKEN: "${TOKEN:=glpat-Zx81kQ0aLm}"}`),
			args:        "-",
			wantOutput:  []string{"kind: GitLabCore"},
			wantOmitted: []string{"glpat-Zx81kQ0aLm"},
		},
		{
			name:        "keeps values that override a ConfigMap, which would override a field",
			stdin:       releaseReplacing("edition: ce", "psql: {host: other.example.com, password: {secret: pg}}"),
			args:        "-",
			wantOutput:  []string{"host: other.example.com"},
			wantOmitted: []string{"postgresql:"},
		},
		{
			name:        "keeps values that may override an unknown Secret",
			stdin:       strings.Replace(withHostname, "servers}]", "servers}, {kind: Secret, name: absent}]", 1),
			args:        "-",
			wantOutput:  []string{"domain: example.org"},
			wantOmitted: []string{"hostname:"},
		},
		{
			name: "takes the version from a chartRef",
			stdin: releaseReplacing(
				"chart: {spec: {chart: gitlab, version: 10.4.1, sourceRef: {kind: HelmRepository, name: charts}}}",
				"chartRef: {kind: OCIRepository, name: gitlab}",
			),
			args:        "-",
			wantOutput:  []string{"version: 10.4.1"},
			wantOmitted: []string{"helmchart"},
		},
		{
			name:         "refuses a version range",
			stdin:        withVersionRange,
			args:         "-",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"--chart-version"},
		},
		{
			name:       "resolves a range with --chart-version",
			stdin:      withVersionRange,
			args:       "- --chart-version 10.4.1",
			wantOutput: []string{"version: 10.4.1"},
		},
		{
			name: "resolves a range with the status",
			stdin: strings.Replace(
				withVersionRange,
				"spec:\n",
				"status: {history: [{chartVersion: 10.4.1+1}]}\nspec:\n",
				1,
			),
			args:       "-",
			wantOutput: []string{"version: 10.4.1\n"},
		},
		{
			name: "inlines a targetPath of a ConfigMap",
			stdin: withValuesFrom(
				"{kind: ConfigMap, name: servers, valuesKey: host, targetPath: global.redis.host}",
			),
			args:       "-",
			wantOutput: []string{"host: redis.internal"},
		},
		{
			name: "does not print a targetPath of a Secret",
			stdin: withValuesFrom(
				"{kind: Secret, name: private, valuesKey: host, targetPath: global.redis.host}",
			),
			args:        "-",
			wantOutput:  []string{"name: code-imported-values"},
			wantOmitted: []string{"hidden-host"},
		},
		{
			name:         "refuses a targetPath of a missing Secret",
			stdin:        withValuesFrom("{kind: Secret, name: gone, targetPath: a}"),
			args:         "-",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"Secret gone"},
		},
		{
			name:       "notes a missing Secret of values",
			stdin:      withValuesFrom("{kind: Secret, name: gone}"),
			args:       "-",
			wantOutput: []string{"its values are not checked", "the annotation"},
		},
		{
			name:       "notes a dropped post-renderer",
			stdin:      withSpec("postRenderers: [{kustomize: {}}]"),
			args:       "-",
			wantOutput: []string{"spec.postRenderers is not carried over"},
		},
		{
			name:         "reports an invalid value at its line",
			stdin:        releaseReplacing("edition: ce", "hosts: {https: []}"),
			args:         "-",
			wantExitCode: cli.ExitFaults,
			wantOutput:   []string{":8:", "error"},
		},
		{
			name:         "needs a namespace",
			stdin:        withoutNamespace,
			args:         "-",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"--namespace"},
		},
		{
			name:       "takes the namespace from -n",
			stdin:      withoutNamespace,
			args:       "- -n git",
			wantOutput: []string{"namespace: git"},
		},
		{
			name:         "refuses two releases",
			stdin:        twoReleases,
			args:         "-",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"several HelmReleases"},
		},
		{
			name:       "selects one of two releases with --name",
			stdin:      twoReleases,
			args:       "- --name other",
			wantOutput: []string{"name: other"},
		},
		{
			name:         "refuses another chart",
			stdin:        releaseReplacing("chart: gitlab", "chart: web"),
			args:         "-",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"no HelmRelease of the chart gitlab"},
		},
		{name: "needs an input", wantExitCode: cli.ExitFailure, wantOutput: []string{"is required"}},
		{
			name:         "needs a version and a namespace for plain values",
			stdin:        helmValues,
			args:         "-f -",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"--chart-version and --namespace are required"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runWithStdin(t, tt.stdin, "import gitlab "+tt.args)

			output := got.stdout + got.stderr
			expectExitCode(t, got.code, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput...)
			expectOmits(t, output, tt.wantOmitted...)
		})
	}
}
