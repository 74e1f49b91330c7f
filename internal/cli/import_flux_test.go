//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

const fluxRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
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
{apiVersion: source.toolkit.fluxcd.io/v1, kind: OCIRepository, metadata: {name: gitlab}, spec: {url: "oci://example.com/gitlab", ref: {tag: 10.4.1}}}
`

func TestImportGitLabReadsAHelmRelease(t *testing.T) {
	run := withStdin(t)
	edit := func(from, to string) string { return strings.Replace(fluxRelease, from, to, 1) }
	with := func(field string) string { return edit("spec:\n", "spec:\n  "+field+"\n") }
	from := func(ref string) string { return edit("name: servers}]", "name: servers}, "+ref+"]") }
	second := fluxRelease + "---\n" + edit("name: code", "name: other")
	for name, c := range map[string]struct {
		files, args  string
		code         int
		want, absent []string
	}{
		"a plain one": {fluxRelease, "-", cli.ExitOK, []string{
			"name: code\n  namespace: prod", "version: 10.4.1", "edition: ce", "- kind: ConfigMap\n      name: servers", "No workload restarts",
			"First commit", "set spec.suspend: true on HelmRelease code", "give ConfigMap servers the label", "Second commit", "delete helmchart prod-code",
		}, []string{"pg.example.com"}},
		"one behind --values": {fluxRelease, "-f -", cli.ExitOK, []string{"First commit"}, nil},
		"a target namespace": {with("targetNamespace: git"), "-", cli.ExitOK, []string{
			"name: git-code\n  namespace: git", "copy it into namespace git", "-n prod delete secret -l owner=helm,name=git-code",
		}, nil},
		"a release name": {with("releaseName: main\n  storageNamespace: helm"), "-", cli.ExitOK, []string{"-n helm delete secret -l owner=helm,name=main"}, nil},
		"a chartRef": {
			edit("chart: {spec: {chart: gitlab, version: 10.4.1, sourceRef: {kind: HelmRepository, name: charts}}}", "chartRef: {kind: OCIRepository, name: gitlab}"),
			"-", cli.ExitOK, []string{"version: 10.4.1"}, []string{"helmchart"},
		},
		"a range":               {edit("10.4.1", "10.x"), "-", cli.ExitFailure, []string{"--chart-version"}, nil},
		"a range and a version": {edit("10.4.1", "10.x"), "- --chart-version 10.4.1", cli.ExitOK, []string{"version: 10.4.1"}, nil},
		"a range and a status": {
			strings.Replace(edit("10.4.1", "10.x"), "spec:\n", "status: {history: [{chartVersion: 10.4.1+1}]}\nspec:\n", 1), "-", cli.ExitOK, []string{"version: 10.4.1\n"}, nil,
		},
		"a single value": {from("{kind: ConfigMap, name: servers, valuesKey: host, targetPath: global.redis.host}"), "-", cli.ExitOK, []string{"host: redis.internal"}, nil},
		"a single value of a Secret": {
			from("{kind: Secret, name: private, valuesKey: host, targetPath: global.redis.host}"), "-", cli.ExitOK, []string{"name: code-imported-values"}, []string{"hidden-host"},
		},
		"a single value that is not there": {from("{kind: Secret, name: gone, targetPath: a}"), "-", cli.ExitFailure, []string{"Secret gone"}, nil},
		"values that are not there":        {from("{kind: Secret, name: gone}"), "-", cli.ExitOK, []string{"its values are not checked", "the annotation"}, nil},
		"a post-renderer":                  {with("postRenderers: [{kustomize: {}}]"), "-", cli.ExitOK, []string{"spec.postRenderers is not carried over"}, nil},
		"a refused value":                  {edit("edition: ce", "hosts: {https: []}"), "-", cli.ExitFaults, []string{":8:", "error"}, nil},
		"no namespace":                     {edit(", namespace: prod", ""), "-", cli.ExitFailure, []string{"--namespace"}, nil},
		"a namespace by flag":              {edit(", namespace: prod", ""), "- -n git", cli.ExitOK, []string{"namespace: git"}, nil},
		"two":                              {second, "-", cli.ExitFailure, []string{"several HelmReleases"}, nil},
		"one of two":                       {second, "- --name other", cli.ExitOK, []string{"name: other"}, nil},
		"another chart":                    {edit("chart: gitlab", "chart: web"), "-", cli.ExitFailure, []string{"no HelmRelease of the chart gitlab"}, nil},
		"no input":                         {"", "", cli.ExitFailure, []string{"is required"}, nil},
		"values without a version":         {helmValues, "-f -", cli.ExitFailure, []string{"--chart-version and --namespace are required"}, nil},
	} {
		got := run(c.files, "import gitlab "+c.args)
		all := got.stdout + got.stderr
		for _, want := range c.want {
			if got.code != c.code || !strings.Contains(all, want) {
				t.Errorf("%s: exit code %d, want %d and %q:\n%s", name, got.code, c.code, want, all)
				break
			}
		}
		for _, absent := range c.absent {
			if strings.Contains(all, absent) {
				t.Errorf("%s: the output holds %q:\n%s", name, absent, all)
			}
		}
	}
}
