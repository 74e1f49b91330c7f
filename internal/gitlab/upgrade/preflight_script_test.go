package upgrade_test

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

const wrongPassword = "hunter2"

// Statuses of GitLab's batched background migrations.
const (
	batchPaused     = 0
	batchActive     = 1
	batchFinished   = 3
	batchFailed     = 4
	batchFinalizing = 5
	batchFinalized  = 6
)

// preflightScriptCase says how a run differs from GitLab 19.0.1 with a working PostgreSQL 17 and Redis.
type preflightScriptCase struct {
	name          string
	gitLabVersion string
	files         map[string]string // Replace or add configuration files.
	change        func(*servers.Container)
	sql           string
	skipBatched   bool
	wantFailure   string // The start of the only failure, or empty for none.
	wantUnchecked []string
}

func TestThePreflightScriptAgainstRealServers(t *testing.T) {
	if missing := servers.Missing(); missing != "" {
		t.Skip(missing)
	}
	postgres16 := servers.StartPostgreSQL(t, 16, servers.FreePort(t))
	postgres17 := servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	redisPort := servers.StartRedis(t)
	// A read-only database shows that the script writes nothing.
	postgres16.Exec("ALTER DATABASE " + servers.Database + " SET default_transaction_read_only = on")
	databaseYAML := servers.Templates(postgres17.Port, redisPort)["database.yml.erb"]

	tests := []preflightScriptCase{
		{
			name: "all migrations have ended",
			sql:  insertMigrations(batchFinished, batchFinalized),
		},
		{
			name:        "GitLab 19 on PostgreSQL 16",
			files:       servers.Templates(postgres16.Port, redisPort),
			wantFailure: "PostgreSQL has version 16, and the new GitLab needs 17 or later",
		},
		{
			name:          "GitLab 18 on PostgreSQL 16",
			gitLabVersion: "18.11.3",
			files:         servers.Templates(postgres16.Port, redisPort),
		},
		{
			name:        "no PostgreSQL",
			files:       servers.Templates(servers.FreePort(t), redisPort),
			wantFailure: "PostgreSQL does not answer",
		},
		{
			name:        "no Redis",
			files:       servers.Templates(postgres17.Port, servers.FreePort(t)),
			wantFailure: "Redis does not answer",
		},
		{
			name:        "a wrong PostgreSQL password",
			change:      func(c *servers.Container) { c.PostgreSQLPassword = wrongPassword },
			wantFailure: "PostgreSQL refuses the login",
		},
		{
			name:        "a wrong Redis password",
			change:      func(c *servers.Container) { c.RedisPassword = wrongPassword },
			wantFailure: "Redis refuses the login",
		},
		{
			name: "a misspelled database",
			files: map[string]string{
				"database.yml.erb": strings.Replace(databaseYAML, servers.Database, "typo", 1),
			},
			wantFailure: "PostgreSQL has no database",
		},
		{
			name: "a second Redis without its password",
			files: map[string]string{
				"redis.cache.yml": fmt.Sprintf("production: {url: 'redis://127.0.0.1:%d'}", redisPort),
			},
			wantFailure: "Redis (cache) refuses the login",
		},
		{
			name:        "pending migrations",
			sql:         insertMigrations(batchPaused, batchActive, batchFinalizing, batchFinished),
			wantFailure: "batched background migrations are pending (3)",
		},
		{
			name:        "a failed migration",
			sql:         insertMigrations(batchFailed),
			wantFailure: "batched background migrations have failed (1)",
		},
		{
			name:        "a pending migration that the user skips",
			sql:         insertMigrations(batchActive),
			skipBatched: true,
		},
		{
			name:          "no table of migrations",
			sql:           "DROP TABLE batched_background_migrations",
			wantUnchecked: []string{"batched background migrations"},
		},
		{
			name:          "no psql in the image",
			change:        func(c *servers.Container) { c.WithoutPsql = true },
			wantUnchecked: []string{"PostgreSQL"},
		},
		{
			name: "Redis behind Sentinel",
			files: map[string]string{
				"resque.yml.erb": "production: {url: 'redis://primary', sentinels: [{host: 127.0.0.1}]}",
			},
			wantUnchecked: []string{"Redis"},
		},
		{
			name: "Redis that takes tokens",
			files: map[string]string{
				"resque.yml.erb": fmt.Sprintf(
					"production: {url: 'redis://127.0.0.1:%v', credentials_provider: {provider: azure}}", redisPort),
			},
			wantUnchecked: []string{"Redis"},
		},
		{
			name:          "settings that are not YAML",
			files:         map[string]string{"database.yml.erb": "production: {password: " + wrongPassword + ": ["},
			wantUnchecked: []string{"PostgreSQL"},
		},
	}
	for _, tt := range tests {
		postgres17.Exec(`DROP TABLE IF EXISTS batched_background_migrations;
			CREATE TABLE batched_background_migrations (status smallint); ` + tt.sql)

		t.Run(tt.name, func(t *testing.T) {
			tt.check(t, servers.Templates(postgres17.Port, redisPort))
		})
	}
}

// check runs the script of the preflight Job, and checks its report, its exit code and its log.
func (tt preflightScriptCase) check(t *testing.T, workingFiles map[string]string) {
	t.Helper()

	g := NewWithT(t)
	preflight := upgrade.Preflight{GitLabVersion: cmp.Or(tt.gitLabVersion, "19.0.1"), SkipBatched: tt.skipBatched}
	job := preflightJob(t, preflight)
	container := servers.Container{
		Args:               typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1].Args,
		Templates:          workingFiles,
		PostgreSQLPassword: servers.Password,
		RedisPassword:      servers.Password,
	}
	maps.Copy(container.Templates, tt.files)
	if tt.change != nil {
		tt.change(&container)
	}

	ended, log := container.Run(t)

	t.Log(log)
	failures, unchecked := upgrade.Findings(job, ended.Message)
	if tt.wantFailure == "" {
		g.Expect(failures).To(BeEmpty(), "failures")
		g.Expect(ended.ExitCode).To(BeZero(), "exit code")
	} else {
		g.Expect(failures).To(ConsistOf(HavePrefix(tt.wantFailure)), "failures")
		g.Expect(ended.ExitCode).NotTo(BeZero(), "exit code")
	}
	g.Expect(unchecked).To(HaveExactElements(tt.wantUnchecked), "skipped checks")
	g.Expect(log).NotTo(ContainSubstring(wrongPassword), "the log reveals a password")
	g.Expect(log).NotTo(ContainSubstring(servers.Password[:4]), "the log reveals a password")
}

// insertMigrations returns SQL that adds a batched background migration for each status.
func insertMigrations(statuses ...int) string {
	var sql strings.Builder
	for _, status := range statuses {
		fmt.Fprintf(&sql, "INSERT INTO batched_background_migrations (status) VALUES (%d);", status)
	}

	return sql.String()
}
