package upgrade_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

func manifest(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		t.Fatal(err)
	}
	return u
}

func preflightJob(t *testing.T, check upgrade.Preflight, more ...*unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	job, err := check.Job(append([]*unstructured.Unstructured{
		manifest(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: config},
  data: {configure: a, database.yml.erb: b, resque.yml.erb: c, redis.cache.yml.erb: d, gitlab.yml.erb: e}}`),
		manifest(t, `{apiVersion: batch/v1, kind: Job, metadata: {name: gitlab-migrations-abc, labels: {app: migrations, team: a}},
  spec: {activeDeadlineSeconds: 60, template: {metadata: {labels: {app: migrations}}, spec: {restartPolicy: OnFailure,
    containers: [{name: proxy}, {name: migrations, image: "toolbox:new", args: [/scripts/db-migrate]}],
    volumes: [{name: config, configMap: {name: config}}, {name: secrets, projected: {sources: [{secret: {name: generated-later}}]}}]}}}}`),
	}, more...))
	if err != nil {
		t.Fatal(err)
	}
	return job
}

func TestThePreflightJobNeedsNothingThatTheHopCreates(t *testing.T) {
	u := preflightJob(t, upgrade.Preflight{Preparation: upgrade.Preparation{Release: strings.Repeat("a", 53)}, GitLabVersion: "19.0.1"})
	job := typed[batchv1.Job](t, u)
	pod := job.Spec.Template
	want := map[string]string{"configure": "a", "database.yml.erb": "b", "resque.yml.erb": "c", "redis.cache.yml.erb": "d"}
	if diff := cmp.Diff(want, servers.Files(&pod)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if optional := pod.Spec.Volumes[1].Projected.Sources[0].Secret.Optional; optional == nil || !*optional {
		t.Error("the pod waits for a Secret")
	}
	if upgrade.Migrates(u) || upgrade.Interrupted(u) || len(job.Name) > 63 || job.Labels["team"] != "a" || pod.Labels["app"] != "migrations" {
		t.Errorf("Job %s has the labels %v, and its pod %v", job.Name, job.Labels, pod.Labels)
	}
	main := pod.Spec.Containers[1]
	if main.Image != "toolbox:new" || pod.Spec.RestartPolicy != corev1.RestartPolicyNever || strings.Contains(strings.Join(main.Args, " "), "$") {
		t.Errorf("it runs %s with restartPolicy %s, or the kubelet would expand its script", main.Image, pod.Spec.RestartPolicy)
	}
}

func TestAReportIsNeverQuoted(t *testing.T) {
	failures, unchecked := upgrade.Findings(preflightJob(t, upgrade.Preflight{}), "hunter2\npostgresql-login Hunter2! 0\nhunter-two main 0\nredis-login main 0 hunter2")
	if len(failures)+len(unchecked) > 0 {
		t.Errorf("got %q and %q", failures, unchecked)
	}
}

// scriptCase is one run of the script. Failure is the start of the one failure it has to find.
type scriptCase struct {
	gitLab, sql string
	change      func(*servers.Container)
	skipBatched bool
	failure     string
	unchecked   []string
}

func scriptCases(t *testing.T, old, current, redis int) map[string]scriptCase {
	t.Helper()
	at := func(postgresql, redis int) func(*servers.Container) {
		return func(c *servers.Container) { c.Templates = servers.Templates(postgresql, redis) }
	}
	files := func(files map[string]string) func(*servers.Container) {
		return func(c *servers.Container) { maps.Copy(c.Templates, files) }
	}
	const insert = "INSERT INTO batched_background_migrations (status) VALUES "
	return map[string]scriptCase{
		"all is well":                {sql: insert + "(3), (6)"},
		"GitLab 19 on PostgreSQL 16": {change: at(old, redis), failure: "PostgreSQL has version 16, and the new GitLab needs 17 or later"},
		"GitLab 18 on PostgreSQL 16": {gitLab: "18.11.3", change: at(old, redis)},
		"no PostgreSQL":              {change: at(servers.FreePort(t), redis), failure: "PostgreSQL does not answer"},
		"no Redis":                   {change: at(current, servers.FreePort(t)), failure: "Redis does not answer"},
		"wrong PostgreSQL password":  {change: func(c *servers.Container) { c.PostgreSQLPassword = "hunter2" }, failure: "PostgreSQL refuses the login"},
		"wrong Redis password":       {change: func(c *servers.Container) { c.RedisPassword = "hunter2" }, failure: "Redis refuses the login"},
		"another database": {failure: "PostgreSQL has no database", change: func(c *servers.Container) {
			c.Templates["database.yml.erb"] = strings.Replace(c.Templates["database.yml.erb"], servers.Database, "typo", 1)
		}},
		"a second Redis without its password": {
			change: files(map[string]string{"redis.cache.yml": fmt.Sprintf("production: {url: 'redis://127.0.0.1:%d'}", redis)}), failure: "Redis (cache) refuses the login",
		},
		"paused, active and finalizing": {sql: insert + "(0), (1), (5), (3)", failure: "batched background migrations are pending (3)"},
		"a failed one":                  {sql: insert + "(4)", failure: "batched background migrations have failed (1)"},
		"pending ones that are skipped": {sql: insert + "(1)", skipBatched: true},
		"no table":                      {sql: "DROP TABLE batched_background_migrations", unchecked: []string{"batched background migrations"}},
		"no psql":                       {change: func(c *servers.Container) { c.WithoutPsql = true }, unchecked: []string{"PostgreSQL"}},
		"Sentinel": {
			change: files(map[string]string{"resque.yml.erb": "production: {url: 'redis://primary', sentinels: [{host: 127.0.0.1}]}"}), unchecked: []string{"Redis"},
		},
		"settings that are not YAML": {change: files(map[string]string{"database.yml.erb": "production: {password: hunter2: ["}), unchecked: []string{"PostgreSQL"}},
	}
}

func TestThePreflightScriptAgainstRealServers(t *testing.T) {
	if missing := servers.Missing(); missing != "" {
		t.Skip(missing)
	}
	old, current := servers.StartPostgreSQL(t, 16, servers.FreePort(t)), servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	redis := servers.StartRedis(t)
	old.Exec("ALTER DATABASE " + servers.Database + " SET default_transaction_read_only = on")
	for name, tc := range scriptCases(t, old.Port, current.Port, redis) {
		current.Exec("DROP TABLE IF EXISTS batched_background_migrations; CREATE TABLE batched_background_migrations (status smallint); " + tc.sql)
		t.Run(name, func(t *testing.T) {
			tc.check(t, servers.Container{Templates: servers.Templates(current.Port, redis), PostgreSQLPassword: servers.Password, RedisPassword: servers.Password})
		})
	}
}

func (tc scriptCase) check(t *testing.T, container servers.Container) {
	t.Helper()
	if tc.gitLab == "" {
		tc.gitLab = "19.0.1"
	}
	job := preflightJob(t, upgrade.Preflight{GitLabVersion: tc.gitLab, SkipBatched: tc.skipBatched})
	container.Args = typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1].Args
	if tc.change != nil {
		tc.change(&container)
	}
	ended, log := container.Run(t)
	failures, unchecked := upgrade.Findings(job, ended.Message)
	found := len(failures) == 1 && strings.HasPrefix(failures[0], tc.failure) && ended.ExitCode != 0
	if tc.failure == "" {
		found = len(failures) == 0 && ended.ExitCode == 0
	}
	if !found || !slices.Equal(unchecked, tc.unchecked) {
		t.Errorf("exit code %d, failures %q, not checked %q\n%s", ended.ExitCode, failures, unchecked, log)
	}
	if strings.Contains(log, "hunter2") || strings.Contains(log, servers.Password[:4]) {
		t.Errorf("the log has a password:\n%s", log)
	}
}
