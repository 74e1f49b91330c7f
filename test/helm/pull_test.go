package helm_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const runningValues = `global:
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  psql: {host: pg.example.com, password: {secret: pg, key: password}}
  redis: {host: redis.example.com}
registry: {storage: {secret: registry-storage}}
`

// shellWithRepository returns a shell without local charts, whose repository has unsigned GitLab charts.
func shellWithRepository(t *testing.T, versions ...string) shell {
	t.Helper()
	published := t.TempDir()
	must(t, charts.WriteArchives(published, versions...))
	address := serve(t, published)

	s := newShell(t, program.Command(t))
	s.env = append(s.env, "DYNAMIC_CHART_REPOSITORY="+address, "CHART_KEYSERVER="+address, "DYNAMIC_CHART_VERIFY=false")

	return s
}

func TestImportGitLabPullsTheRunningChart(t *testing.T) {
	s := shellWithRepository(t, "10.4.1")
	s.write(t, "running.yaml", []byte(runningValues))

	const (
		convert = "portcullis import gitlab -f running.yaml -n prod --chart-version "
		pull    = " --pull --plain-http"
	)
	for _, c := range []trial{
		{convert + "10.4.1", 2, `--pull`},
		{"DYNAMIC_CHART_VERIFY=true " + convert + "10.4.1" + pull, 2, `DYNAMIC_CHART_KEYRING`},
		{convert + "10.4.9" + pull, 2, `10\.4\.9.*10\.4\.1`},
		{convert + "10.4.1" + pull + " >core.yaml 2>report && grep restarts report", 0, `No workload restarts`},
		{convert + "10.4.1 2>report | cmp - core.yaml && grep kind: core.yaml", 0, `GitLabCore`}, // From the cache.
	} {
		c.check(t, s)
	}
}

func TestPlanUpgradePullsEveryChartOnThePath(t *testing.T) {
	s := shellWithRepository(t, "10.2.1", "10.3.0", "10.4.1")
	s.write(t, "gitlab.yaml", read(t, "../../examples/gitlab.yaml"))

	const (
		plan      = "portcullis plan upgrade --from 10.2.1 --to 10.4.1 "
		pull      = "--pull --plain-http -o json "
		bothSteps = `(?s)"comparedWith": "10\.2\.1".*"comparedWith": "10\.3\.0"`
	)
	for _, c := range []trial{
		{plan + "gitlab.yaml", 1, `--pull`},
		{plan + pull + "gitlab.yaml", 0, bothSteps},
		{plan + pull + "- <gitlab.yaml", 0, bothSteps},
	} {
		c.check(t, s)
	}
}
