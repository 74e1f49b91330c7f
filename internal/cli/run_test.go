//go:build bridge

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestCommandLines(t *testing.T) {
	shelf := t.TempDir()
	if err := charts.WriteArchives(shelf, "10.4.1"); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		args   string
		code   int
		stdout string
		stderr string
	}{
		"no command prints the usage and fails": {args: "", code: cli.ExitFailure, stderr: "Check a release, a repository or a change:\n  diff "},
		"help prints the usage":                 {args: "help", code: cli.ExitOK, stdout: "Exit codes: 0 no errors, 1 at least one error, 2 the command failed or"},
		"help of a command lists its flags":     {args: "validate --help", code: cli.ExitOK, stdout: "--fail-on-warning"},
		"an unknown command":                    {args: "verify", code: cli.ExitFailure, stderr: `portcullis: unknown command "verify" for "portcullis"`},
		"an unknown flag":                       {args: "validate --chard x in", code: cli.ExitFailure, stderr: "portcullis: unknown flag: --chard\nSee 'portcullis validate --help' for usage.\n"},
		"no path":                               {args: "validate", code: cli.ExitFailure, stderr: "portcullis: must specify a file or directory, or - for standard input\n"},
		"every invalid flag at once":            {args: "validate --kube-version newest -o yaml in", code: cli.ExitFailure, stderr: "use a version such as 1.37.2\ninvalid --output"},
		"completion of a shell":                 {args: "completion bash", code: cli.ExitOK, stdout: "bash completion V2 for portcullis "},
		"a path that does not exist":            {args: "validate nowhere.yaml", code: cli.ExitFailure, stderr: `portcullis: the path "nowhere.yaml" does not exist`},
		"an unknown output format":              {args: "validate -o yaml in", code: cli.ExitFailure, stderr: `portcullis: invalid --output "yaml"; use text, json, sarif, junit, codequality, github or status`},
		"an invalid version":                    {args: "validate --kube-version newest in", code: cli.ExitFailure, stderr: `invalid --kube-version "newest"; use a version such as 1.37.2`},
		"an invalid API":                        {args: "validate --api-versions a//b in", code: cli.ExitFailure, stderr: `invalid --api-versions "a//b"; use group/version or group/version/Kind`},
		"a missing directory of charts":         {args: "validate --charts nowhere in", code: cli.ExitFailure, stderr: `portcullis: --charts: "nowhere" is not a directory`},
		"values without a file":                 {args: "values", code: cli.ExitFailure, stderr: "portcullis: must specify a file or directory"},
		"values with a bare file":               {args: "values in/gitlab.yaml", code: cli.ExitOK, stdout: "# GitLabCore prod/gitlab, chart "},
		"render with a path and -f":             {args: "render in/gitlab.yaml -f in/rest.yaml", code: cli.ExitOK, stdout: "kind: Deployment\n"},
		"values of a file without a resource":   {args: "values -f in/rest.yaml", code: cli.ExitFailure, stderr: "portcullis: no resources with chart values found in in/rest.yaml"},
		"version": {args: "version", code: cli.ExitOK, stdout: "portcullis v1.2.3\n" +
			"built with go1.26.0, Helm v3.22.0, Kubernetes libraries v0.37.2\n" +
			"supported kinds: GitLabCore, GitLabSecrets, Orbit and Siphon of apps.gitlab.com/v2alpha1, ClusterHarborConnection, Configuration, GCSchedule, HarborConnection, ImmutableTagRule, Label, Member, Project, PurgeAuditSchedule, Quota, Registry, ReplicationPolicy, RetentionPolicy, Robot, ScanAllSchedule, ScannerRegistration, User, UserGroupClaim and WebhookPolicy of harbor.harbor-operator.io/v1alpha1, ReleasePolicy of portcullis.dev/v1alpha1, HelmRelease of helm.toolkit.fluxcd.io/v2, HelmRelease of helm.toolkit.fluxcd.io/v2beta2, HelmRelease of helm.toolkit.fluxcd.io/v2beta1, Application and ApplicationSet of argoproj.io/v1alpha1, Kustomization of kustomize.config.k8s.io/v1beta1, Component of kustomize.config.k8s.io/v1alpha1, Chart of helm.sh/v2\n"},
		"secrets without a command":                  {args: "secrets", code: cli.ExitFailure, stderr: "Available Commands:\n  plan "},
		"secrets with an unknown command":            {args: "secrets rotate -f in", code: cli.ExitFailure, stderr: `unknown command "rotate" for "portcullis secrets"`},
		"help of secrets plan":                       {args: "secrets plan --help", code: cli.ExitOK, stdout: "--existing PATH"},
		"a plan without a file":                      {args: "secrets plan", code: cli.ExitFailure, stderr: "portcullis: must specify a file or directory"},
		"a plan of a file without a GitLabSecrets":   {args: "secrets plan -f in/rest.yaml", code: cli.ExitFailure, stderr: "portcullis: no GitLabSecrets found in in/rest.yaml"},
		"a plan in an unknown output format":         {args: "secrets plan -f in -o yaml", code: cli.ExitFailure, stderr: `portcullis: invalid --output "yaml"; use text or json`},
		"a plan with a missing directory of Secrets": {args: "secrets plan -f in/secrets.yaml --existing nowhere", code: cli.ExitFailure, stderr: `portcullis: the path "nowhere" does not exist`},
		"help of upgrade plan":                       {args: "upgrade plan --help", code: cli.ExitOK, stdout: "--from VERSION"},
		"an upgrade of a file without a GitLabCore":  {args: "upgrade plan -f in/rest.yaml", code: cli.ExitFailure, stderr: "portcullis: no GitLabCore found in in/rest.yaml"},
		"an upgrade from an unknown version": {args: "upgrade plan -f in/gitlab.yaml", code: cli.ExitFailure,
			stderr: "portcullis: GitLabCore prod/gitlab: it has no status.version, so the running version is not known: get it with kubectl get -o yaml, or set --from\n"},
		"an upgrade to a version that a ConfigMap elsewhere holds": {args: "upgrade plan --from 10.4.1 -f in/referring.yaml", code: cli.ExitFailure,
			stderr: "the version to upgrade to is not known, set --to: "},
		"an upgrade between invalid versions": {args: "upgrade plan --from 10.4 --to v10 -f in/gitlab.yaml", code: cli.ExitFailure,
			stderr: "invalid --from \"10.4\"; use a chart version such as 10.4.1\ninvalid --to \"v10\"; use a chart version such as 10.5.0, or a minor such as 10.5"},
		"a GitLabSecrets has no chart values": {args: "values -f in/secrets.yaml", code: cli.ExitFailure, stderr: "portcullis: no resources with chart values found in in/secrets.yaml"},
		"a GitLabSecrets needs no charts":     {args: "validate --charts nowhere in/secrets.yaml", code: cli.ExitOK, stdout: "1 passed, 0 failed, 0 warnings, 0 skipped\n"},
		"the chart's defaults on request":     {args: "values --defaults --origins -f in/gitlab.yaml", code: cli.ExitOK, stdout: "global.hosts.https "},
		"flags may follow paths, and every path is read once": {args: "validate in/gitlab.yaml --no-render ./in/gitlab.yaml", code: cli.ExitOK,
			stdout: "1 passed, 0 failed, 0 warnings, 0 skipped\n"},
		"nothing on standard input":         {args: "validate -", code: cli.ExitFailure, stderr: "portcullis: standard input is empty\n"},
		"two resources without a separator": {args: "validate .apart/joined.yaml", code: cli.ExitFaults, stdout: ".apart/joined.yaml:4:1: error: HelmRepository default/web: kind: duplicate key"},
		"a schema needs the chart":          {args: "schema HelmRelease", code: cli.ExitFailure, stderr: "the values of a HelmRelease depend on its chart; name a file with one: -f FILE\n"},
		"a directory without manifests gives no verdict": {args: "validate in/empty", code: cli.ExitFailure,
			stdout: "nothing was checked", stderr: "portcullis: warning: no *.yaml, *.yml or *.json files in \"in/empty\"\n"},
		"the templates of a chart are skipped": {args: "validate --no-render helm/chart", code: cli.ExitFailure,
			stderr: "portcullis: skipped \"helm/chart\": it is a chart, which is checked with the releases that install it\n"},
		"a kind that is not among the listed APIs": {args: "validate in/routed.yaml --api-versions monitoring.coreos.com/v1/ServiceMonitor", code: cli.ExitOK,
			stdout: "the cluster does not serve gateway.networking.k8s.io/v1/HTTPRoute"},
	} {
		t.Run(name, func(t *testing.T) {
			got := runIn(t, workDir(t), shelf, strings.Fields(c.args))
			if got.code != c.code {
				t.Errorf("exits with %d, want %d; standard error: %s", got.code, c.code, got.stderr)
			}
			if !strings.Contains(got.stdout, c.stdout) {
				t.Errorf("want %q on standard output, got:\n%s", c.stdout, got.stdout)
			}
			if !strings.Contains(got.stderr, c.stderr) {
				t.Errorf("want %q on standard error, got:\n%s", c.stderr, got.stderr)
			}
		})
	}
}

// bareSecrets is a GitLabSecrets that declares nothing.
const bareSecrets = "apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabSecrets\nmetadata: {name: gitlab}\nspec: {}\n"

// workDir lays out a directory with resources, a chart and a hidden directory.
func workDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	core := optional(t, filepath.Join("testdata", "good", "in", "gitlab.yaml"), "")
	for name, text := range map[string]string{
		"in/gitlab.yaml":    core,
		"in/routed.yaml":    core + "  networking:\n    gateway: {name: shared}\n",
		"in/referring.yaml": strings.Replace(core, "version: 10.4.1", "versionRef: {kind: ConfigMap, name: versions, key: gitlab}", 1),
		"in/rest.yaml":      "apiVersion: v1\nkind: Service\nmetadata: {name: other}\n",
		"in/secrets.yaml":   bareSecrets,
		".apart/joined.yaml": "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\n" +
			"apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: web}\n",
		"in/empty/README.md":            "nothing",
		"helm/chart/Chart.yaml":         "name: chart\nversion: 1.0.0\n",
		"helm/chart/templates/all.yaml": "{{ broken",
		".hidden/broken.yaml":           "a: b: c",
	} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestSecretsAreShownOnlyOnDemand holds both commands that print values to it, over texts that would leak in each of
// the ways there are: by origin, by key, and in what a chart renders from them.
func TestSecretsAreShownOnlyOnDemand(t *testing.T) {
	shelf := t.TempDir()
	if err := charts.WriteArchives(shelf, "10.4.1"); err != nil {
		t.Fatal(err)
	}
	for dir, c := range map[string]struct {
		args    string
		secrets []string
	}{
		"values":        {"values -f in", []string{"inline-hunter2", "relay.internal.example.com"}},
		"render-secret": {"render -f in", []string{"correct-horse", "Y29ycmVjdC1ob3JzZQ==", "c29tZWJvZHk="}},
	} {
		shown := runIn(t, filepath.Join("testdata", dir), shelf, strings.Fields(c.args+" --show-secrets"))
		hidden := runIn(t, filepath.Join("testdata", dir), shelf, strings.Fields(c.args))
		for i, secret := range c.secrets {
			if !strings.Contains(shown.stdout, secret) {
				t.Errorf("%s: secret %d is not shown with --show-secrets", c.args, i)
			}
			if strings.Contains(hidden.stdout+hidden.stderr, secret) {
				t.Errorf("%s: secret %d is shown", c.args, i)
			}
		}
	}
}

func TestMissingDefaultChartsAreNotChecked(t *testing.T) {
	got := runIn(t, filepath.Join("testdata", "good"), filepath.Join(t.TempDir(), "none"), []string{"validate", "in"})
	if want := "; use --pull or --charts DIR\n"; !strings.Contains(got.stdout, want) {
		t.Errorf("want %q on standard output, got %q", want, got.stdout)
	}
	if got.code != cli.ExitFailure {
		t.Errorf("exits with %d, want %d", got.code, cli.ExitFailure)
	}
}

func TestBrokenChartIsAWarningAndTheOthersAreUsed(t *testing.T) {
	shelf := t.TempDir()
	if err := charts.WriteArchives(shelf, "10.4.1"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(shelf, "broken-1.0.0.tgz"), []byte("no archive"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := runIn(t, filepath.Join("testdata", "good"), shelf, []string{"validate", "in"})
	if !strings.HasPrefix(got.stderr, `portcullis: warning: skipped chart "broken-1.0.0.tgz": `) {
		t.Errorf("no warning names the broken archive: %q", got.stderr)
	}
	if got.code != cli.ExitOK {
		t.Errorf("exits with %d, want %d", got.code, cli.ExitOK)
	}
}
