package cli_test

import (
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Both Applications of the base have invalid replicas, and the patch repairs only the Application a.
// The chart needs an integer. Naming a file checks only the releases that depend on it, as the overlay builds them.
func TestANamedPatchSelectsWhatItChanges(t *testing.T) {
	files := webChart().with(repoFiles{
		"base/a.yaml":             argoApp{name: "a", helm: "{valuesObject: {replicas: patched}}"}.yaml(),
		"base/b.yaml":             argoApp{name: "b", helm: "{valuesObject: {replicas: many}}"}.yaml(),
		"base/kustomization.yaml": "resources: [a.yaml, b.yaml]",
		"prod/kustomization.yaml": "resources: [../base]\npatches: [{path: scale.yaml, target: {name: a}}]",
		"prod/scale.yaml":         "- {op: replace, path: /spec/source/helm/valuesObject/replicas, value: 3}",
	})

	files.expectRun(t, "validate prod/scale.yaml", cli.ExitOK, matches("^1 passed"))
	files.expectRun(t, "validate base/a.yaml", cli.ExitOK, matches("^1 passed"))
	files.expectRun(t, "validate base/b.yaml", cli.ExitFaults, matches("^0 passed, 1 failed"))
	files.expectRun(t, "validate prod/kustomization.yaml", cli.ExitFaults, matches("^1 passed, 1 failed"))
}

// The files staging/settings.yaml and a/team.json each give one release invalid replicas.
func TestANamedFileBringsInNothingUnrelated(t *testing.T) {
	const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  interval: 5m
  chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: fleet}}}
  valuesFrom: [{kind: ConfigMap, name: web}]
`
	const settingsWithReplicas = `apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  values.yaml: |
    replicas: `
	files := webChart().with(repoFiles{
		"prod.yaml":             release + "---\n" + settingsWithReplicas + "2",
		"staging/release.yaml":  release,
		"staging/settings.yaml": settingsWithReplicas + "many",
		"source.yaml": `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: fleet}
spec: {interval: 1m, url: 'https://git.example.com/fleet'}`,
		"set.yaml": `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: set}
spec:
  generators: [{git: {repoURL: 'https://git.example.com/fleet', revision: HEAD, files: [{path: '**/team.json'}]}}]
  template:
    metadata: {name: t}
    spec:
      project: default
      destination: {name: in-cluster}
      source: {repoURL: 'https://git.example.com/fleet', path: web, helm: {values: 'replicas: {{size}}'}}`,
		"a/team.json":   `{"size": "large"}`,
		"renovate.json": "{}",
	})

	// Files that neither mistake affects pass.
	files.expectRun(t, "validate prod.yaml", cli.ExitOK, matches("^2 passed, 0 failed"))
	files.expectRun(t, "validate renovate.json", cli.ExitOK, matches("^0 passed, 0 failed"))
	// Each mistake is reported without the other.
	files.expectRun(t, "validate staging/settings.yaml", cli.ExitFaults,
		matches("^staging/settings.yaml:6:"),
		doesNotMatch("set.yaml"),
	)
	files.expectRun(t, "validate a/team.json", cli.ExitFaults,
		matches("^set.yaml:.*replicas"),
		doesNotMatch("staging"),
	)
}

func TestShardsReportEveryReleaseOnce(t *testing.T) {
	const releases, releasesInOverlays = 12, 4
	files := webChart()
	for i := range releases {
		name := "app" + strconv.Itoa(i)
		files["envs/"+name+"/app.yaml"] = argoApp{name: name}.yaml()
		if i < releasesInOverlays {
			files["envs/"+name+"/kustomization.yaml"] = "resources: [app.yaml]"
		}
	}

	reportedReleases := func(flags string) []string {
		junit := files.expectRun(t, "validate -o junit . "+flags, cli.ExitOK, matches("<testcase"))
		return regexp.MustCompile(`<testcase .*`).FindAllString(junit, -1)
	}

	want := reportedReleases("")
	got := slices.Concat(
		reportedReleases("--shard 1/3"),
		reportedReleases("--shard 2/3"),
		reportedReleases("--shard 3/3"),
	)

	slices.Sort(want)
	slices.Sort(got)
	if len(want) != releases {
		t.Errorf("a run without shards reports %d releases, want %d", len(want), releases)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the shards report %q, want %q", got, want)
	}

	// Shards are counted from 1.
	files.expectRun(t, "validate --shard 0/3 .", cli.ExitFailure, matches("1 <= I <= N"))
}

func TestAChartThatNoReleaseInstallsIsNamed(t *testing.T) {
	webChart().expectRun(t, "validate .", cli.ExitFailure, matches(`charts that no known release installs: 1 \(web\)`))
}
