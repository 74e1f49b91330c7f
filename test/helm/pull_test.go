package helm_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/test/charts"
)

// An import renders the running chart to tell which workloads would restart. The steps share one chart cache.
func TestImportGitLabPullsTheRunningChart(t *testing.T) {
	const runningValues = `global:
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  psql: {host: pg.example.com, password: {secret: pg, key: password}}
  redis: {host: redis.example.com}
registry: {storage: {secret: registry-storage}}
`

	sh := newShellWithGitLabRepository(t, "10.4.1")
	sh.write(t, "running.yaml", []byte(runningValues))

	sh.runInOrder(t, []scriptCase{
		{
			name:       "suggests --pull while the chart is missing",
			script:     `portcullis import gitlab -f running.yaml -n prod --chart-version 10.4.1`,
			wantExit:   2,
			wantOutput: `--pull`,
		},
		{
			name: "asks for a keyring if verification is on",
			script: `
				export DYNAMIC_CHART_VERIFY=true
				portcullis import gitlab -f running.yaml -n prod --chart-version 10.4.1 --pull --plain-http`,
			wantExit:   2,
			wantOutput: `DYNAMIC_CHART_KEYRING`,
		},
		{
			name:       "names the published version if the requested one is missing",
			script:     `portcullis import gitlab -f running.yaml -n prod --chart-version 10.4.9 --pull --plain-http`,
			wantExit:   2,
			wantOutput: `10\.4\.9.*10\.4\.1`,
		},
		{
			name: "pulls the chart and compares the workloads",
			script: `
				portcullis import gitlab -f running.yaml -n prod --chart-version 10.4.1 --pull --plain-http \
					>core.yaml 2>report &&
					grep restarts report`,
			wantOutput: `No workload restarts`,
		},
		{
			name: "prints the same GitLabCore from the cached chart",
			script: `
				portcullis import gitlab -f running.yaml -n prod --chart-version 10.4.1 >cached.yaml 2>report &&
					cmp cached.yaml core.yaml &&
					grep kind: core.yaml`,
			wantOutput: `GitLabCore`,
		},
	})
}

// The path from 10.2.1 to 10.4.1 leads through 10.3.0, and each step is compared with the chart before it.
func TestPlanUpgradePullsEveryChartOnThePath(t *testing.T) {
	sh := newShellWithGitLabRepository(t, "10.2.1", "10.3.0", "10.4.1")
	sh.write(t, "gitlab.yaml", readFile(t, "../../examples/gitlab.yaml"))

	sh.runInOrder(t, []scriptCase{
		{
			name:       "suggests --pull while the charts are missing",
			script:     `portcullis plan upgrade --from 10.2.1 --to 10.4.1 gitlab.yaml`,
			wantExit:   1,
			wantOutput: `--pull`,
		},
		{
			name:       "compares both steps for a file",
			script:     `portcullis plan upgrade --from 10.2.1 --to 10.4.1 --pull --plain-http -o json gitlab.yaml`,
			wantOutput: `(?s)"comparedWith": "10\.2\.1".*"comparedWith": "10\.3\.0"`,
		},
		{
			name: "compares both steps for standard input",
			script: `
				portcullis plan upgrade --from 10.2.1 --to 10.4.1 --pull --plain-http -o json - <gitlab.yaml`,
			wantOutput: `(?s)"comparedWith": "10\.2\.1".*"comparedWith": "10\.3\.0"`,
		},
	})
}

// newShellWithGitLabRepository returns a shell that can pull unsigned GitLab charts, and has none on disk.
func newShellWithGitLabRepository(t *testing.T, versions ...string) shell {
	t.Helper()

	published := t.TempDir()
	must(t, charts.WriteArchives(published, versions...))
	url := serveChartRepository(t, published)

	sh := newShell(t)
	sh.setenv("DYNAMIC_CHART_REPOSITORY", url)
	sh.setenv("CHART_KEYSERVER", url)
	sh.setenv("DYNAMIC_CHART_VERIFY", "false")

	return sh
}
