package routes_test

import (
	"cmp"
	"maps"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// valuesEdit is a change of the chart values of a running instance.
type valuesEdit struct {
	name              string
	version           string // Defaults to 10.3.0.
	noRegistryStorage bool
	before            string
	after             string
	// The chart value that DataDetached must be reported at. Both are empty for a harmless edit.
	wantErrorAt, wantWarningAt string
}

// No accepted edit separates GitLab from its data, unless the user said so.
func TestAnEditThatDetachesDataIsReportedAtItsValue(t *testing.T) {
	storageNames := func(list string) string { return "global: {gitaly: {internal: {names: " + list + "}}}" }
	externalGitalyAt := func(host string) string {
		return "global: {gitaly: {external: [{name: big, hostname: " + host + "}]}}"
	}

	tests := []valuesEdit{
		{
			name:        "refuses another Secret for the Rails keys",
			after:       "global: {railsSecrets: {secret: keys}}",
			wantErrorAt: "global.railsSecrets.secret",
		},
		{
			name:        "refuses a return to the default Secret for the Rails keys",
			before:      "global: {railsSecrets: {secret: keys}}",
			wantErrorAt: "global.railsSecrets.secret",
		},
		{
			name:  "accepts naming the default Secret for the Rails keys",
			after: "global: {railsSecrets: {secret: gitlab-rails-secret}}",
		},
		{
			name:        "refuses a Gitaly storage before the existing one",
			after:       storageNames("[second, default]"),
			wantErrorAt: "global.gitaly.internal.names",
		},
		{
			name:  "accepts a Gitaly storage after the existing one",
			after: storageNames("[default, second]"),
		},
		{
			name:        "refuses to drop a Gitaly storage",
			before:      storageNames("[default, second]"),
			wantErrorAt: "global.gitaly.internal.names",
		},
		{
			name:        "refuses another host for an external Gitaly",
			before:      externalGitalyAt("a.example.com"),
			after:       externalGitalyAt("b.example.com"),
			wantErrorAt: "global.gitaly.external",
		},
		{
			name:        "refuses to remove Gitaly's volume",
			after:       "gitlab: {gitaly: {persistence: {enabled: false}}}",
			wantErrorAt: "gitlab.gitaly.persistence.enabled",
		},
		{
			name:        "refuses another database",
			after:       "global: {psql: {database: other}}",
			wantErrorAt: "global.psql.database",
		},
		{
			name:          "warns of another host of the database",
			after:         "global: {psql: {host: standby}}",
			wantWarningAt: "global.psql.host",
		},
		{
			name:  "accepts another spelling of the database's host",
			after: "global: {psql: {host: postgresql.prod.svc.cluster.local}}",
		},
		{
			name:        "refuses another bucket",
			after:       "global: {appConfig: {lfs: {bucket: other}}}",
			wantErrorAt: "global.appConfig.lfs.bucket",
		},
		{
			name:          "warns of another object store",
			after:         "global: {appConfig: {object_store: {connection: {secret: other}}}}",
			wantWarningAt: "global.appConfig.object_store.connection.secret",
		},
		{
			name:          "warns of other SSH host keys",
			after:         "global: {shell: {hostKeys: {secret: other}}}",
			wantWarningAt: "global.shell.hostKeys.secret",
		},
		{
			name:          "warns of another store for images",
			after:         "registry: {storage: {secret: other}}",
			wantWarningAt: "registry.storage.secret",
		},
		{
			name:  "accepts turning the registry off",
			after: "registry: {enabled: false}",
		},
		{
			name:              "refuses to remove the MinIO that holds the images",
			version:           "9.11.4",
			noRegistryStorage: true,
			before:            "registry: {enabled: true}",
			after:             "registry: {enabled: true}, global: {minio: {enabled: false}}",
			wantErrorAt:       "global.minio.enabled",
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		checkEdits(t, reviewer, tests)
	})
}

func TestAnEditThatDetachesDataIsReportedForValuesThatOnlyThePublishedChartHas(t *testing.T) {
	praefect := func(storages string) string {
		return "global: {praefect: {enabled: true, psql: {host: pg}, virtualStorages: " + storages + "}}"
	}
	const threeNodes = "[{name: default, gitalyReplicas: 3, maxUnavailable: 1}]"
	registryDatabase := func(fields string) string { return "registry: {database: {configure: true, " + fields + "}}" }

	checkEdits(t, newReviewer(t, publishedCharts(t)), []valuesEdit{
		{
			name:  "accepts another cluster domain",
			after: "global: {clusterDomain: cluster.example}",
		},
		{
			name:        "refuses to rename Gitaly",
			after:       "gitlab: {gitaly: {nameOverride: git}}",
			wantErrorAt: "gitlab.gitaly.nameOverride",
		},
		{
			name:        "refuses to remove the object store of Pages",
			before:      "global: {pages: {enabled: true}}",
			after:       "global: {pages: {enabled: true, objectStore: {enabled: false}}}",
			wantErrorAt: "global.pages.objectStore.enabled",
		},
		{
			name:          "warns of another store for backups",
			after:         "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: other}}}}}",
			wantWarningAt: "gitlab.toolbox.backups.objectStorage.config.secret",
		},
		{
			name:        "refuses another environment for the Rails keys",
			after:       "shared-secrets: {env: staging}",
			wantErrorAt: "shared-secrets.env",
		},
		{
			name:  "accepts TLS for Gitaly",
			after: "global: {gitaly: {tls: {enabled: true, secretName: tls}}}",
		},
		{
			name:        "refuses another folder on Gitaly's volume",
			after:       "gitlab: {gitaly: {persistence: {subPath: data}}}",
			wantErrorAt: "gitlab.gitaly.persistence.subPath",
		},
		{
			name:        "refuses to replace Gitaly with Praefect",
			after:       praefect(threeNodes),
			wantErrorAt: "global.praefect.virtualStorages",
		},
		{
			name:          "warns of fewer nodes behind Praefect",
			before:        praefect(threeNodes),
			after:         praefect("[{name: default, gitalyReplicas: 2, maxUnavailable: 1}]"),
			wantWarningAt: "global.praefect.virtualStorages",
		},
		{
			name:          "warns of another database for Praefect",
			before:        praefect(threeNodes),
			after:         strings.Replace(praefect(threeNodes), "pg", "other", 1),
			wantWarningAt: "global.praefect.psql.host",
		},
		{
			name:          "warns of another database for Sidekiq",
			after:         "gitlab: {sidekiq: {psql: {host: other}}}",
			wantWarningAt: "gitlab.sidekiq.psql.host",
		},
		{
			name:          "warns of another Redis",
			after:         "global: {redis: {host: other}}",
			wantWarningAt: "global.redis.host",
		},
		{
			name:        "refuses to turn the registry's database off",
			before:      registryDatabase("enabled: true, host: pg"),
			after:       registryDatabase("enabled: false, host: pg"),
			wantErrorAt: "registry.database.enabled",
		},
		{
			name:          "warns of another database for the registry",
			before:        registryDatabase("enabled: true, host: pg"),
			after:         registryDatabase("enabled: true, host: other"),
			wantWarningAt: "registry.database.host",
		},
	})
}

func TestAnEditOfAConnectionIsReportedOnlyIfItLeadsToOtherData(t *testing.T) {
	externalGitaly := func(fields string) string {
		return "global: {gitaly: {external: [{name: big, hostname: a.example.com, " + fields + "}]}}"
	}
	ldap := func(key string) string {
		const server = `{label: L, host: a, uid: uid, base: "dc=a", encryption: plain}`
		return "global: {appConfig: {ldap: {servers: {" + key + ": " + server + "}}}}"
	}
	sentinels := func(host string) string { return "global: {redis: {sentinels: [{host: " + host + "}]}}" }

	checkEdits(t, newReviewer(t, publishedCharts(t)), []valuesEdit{
		{
			name:   "accepts TLS for an external Gitaly",
			before: externalGitaly("port: 8075"),
			after:  externalGitaly("port: 9999, tlsEnabled: true"),
		},
		{
			name:        "refuses a separate sec database",
			after:       "global: {psql: {sec: {database: sec}}}",
			wantErrorAt: "global.psql.sec.database",
		},
		{
			name:  "accepts folding the ci connection into main",
			after: "global: {psql: {ci: {enabled: false}}}",
		},
		{
			name:  "accepts a direct host for the migrations",
			after: "gitlab: {migrations: {psql: {host: primary}}}",
		},
		{
			name:        "refuses another database for the migrations",
			after:       "gitlab: {migrations: {psql: {database: other}}}",
			wantErrorAt: "gitlab.migrations.psql.database",
		},
		{
			name:          "warns of a new PgBouncer",
			after:         "global: {psql: {host: pgbouncer}}, gitlab: {migrations: {psql: {host: postgresql}}}",
			wantWarningAt: "global.psql.host",
		},
		{
			name:        "refuses a DATABASE_URL with another name",
			after:       `global: {extraEnv: {DATABASE_URL: "postgres://other/gitlab"}}`,
			wantErrorAt: "global.extraEnv.DATABASE_URL",
		},
		{
			name:          "warns of a separate Redis for the queues",
			after:         "global: {redis: {queues: {host: other}}}",
			wantWarningAt: "global.redis.queues.host",
		},
		{
			name:  "accepts a separate Redis for the cache",
			after: "global: {redis: {cache: {host: other}}}",
		},
		{
			name:  "accepts TLS for Redis",
			after: "global: {redis: {scheme: rediss, port: 6380}}",
		},
		{
			name:          "warns of other Sentinels",
			before:        sentinels("a"),
			after:         sentinels("b"),
			wantWarningAt: "global.redis.sentinels",
		},
		{
			name:          "warns of another key for an LDAP server",
			before:        ldap("main"),
			after:         ldap("corp"),
			wantWarningAt: "global.appConfig.ldap.servers.corp.host",
		},
	})
}

func TestAnotherFolderOfGitalyIsRefused(t *testing.T) {
	const (
		field      = "gitlab.gitaly.storagePathFormat"
		perStorage = `gitlab: {gitaly: {storagePathFormat: "/home/git/repositories/%s"}}`
	)

	tests := []valuesEdit{
		{name: "refuses a new format", after: perStorage, wantErrorAt: field},
		{name: "refuses to remove the format", before: perStorage, wantErrorAt: field},
		{
			name:        "refuses another format",
			before:      perStorage,
			after:       strings.Replace(perStorage, "%s", "git-%s", 1),
			wantErrorAt: field,
		},
		{
			name:   "accepts another spelling of the folder",
			before: perStorage,
			after:  strings.Replace(perStorage, "%s", "%s/", 1),
		},
		{name: "accepts the empty format", after: `gitlab: {gitaly: {storagePathFormat: ""}}`},
		{
			name:   "accepts a further storage",
			before: perStorage,
			after:  perStorage + ", global: {gitaly: {internal: {names: [default, archive]}}}",
		},
	}
	for i := range tests {
		tests[i].version = "10.7.0"
	}

	t.Run("stand-in", func(t *testing.T) {
		checkEdits(t, newReviewer(t, build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.7.0"))), tests)
	})
	t.Run("published", func(t *testing.T) {
		skipWithoutChart(t, "10.7.0")
		checkEdits(t, newReviewer(t, publishedCharts(t)), tests)
	})
}

func TestAnotherFolderOfGitalyIsRefusedIfTheRecordHasNone(t *testing.T) {
	const perStorage = `gitlab: {gitaly: {storagePathFormat: "/home/git/repositories/%s"}}`
	facts := build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.7.0"))}
	stored := runningCore(t, "10.7.0", nginxIngress, chartValues(perStorage))
	installed := reviewCreate(t, newReviewer(t, facts.Charts), stored).Plan

	// Release 97b20817 did not record the folder.
	recorded := installed.Bindings()
	maps.DeleteFunc(recorded.Places, func(id binding.ID, _ binding.Place) bool {
		return id.Kind == binding.GitalyFolder
	})
	withRecordedBindings(t, &installed, recorded)(&facts)
	webhook := build.Reviewer(t, facts, render.NewInProcess().Render)

	review := reviewUpdate(t, webhook, stored, gitLabCore(t, "10.7.0", nginxIngress))

	expectFindings(t, dataFindings(review), "error DataDetached spec.chart.values.gitlab.gitaly.storagePathFormat")
}

// Chart 10.3 generates its Secrets in a hook, and chart 10.7 with a GitLabSecrets.
func TestRenamingAPersistentSecretIsReported(t *testing.T) {
	const pages = "pages: {enabled: true, accessControl: true}"
	praefect := func(fields string) string { return "global: {praefect: {enabled: true, " + fields + "}}" }

	tests := []valuesEdit{
		{
			name:          "warns of another Secret for the Runner's token",
			after:         "global: {runner: {registrationToken: {secret: other}}}",
			wantWarningAt: "global.runner.registrationToken.secret",
		},
		{
			name:          "warns of another Secret for the login of Pages",
			before:        "global: {" + pages + "}",
			after:         "global: {" + pages + ", oauth: {gitlab-pages: {secret: other}}}",
			wantWarningAt: "global.oauth.gitlab-pages.secret",
		},
		{name: "accepts turning Pages off", before: "global: {" + pages + "}"},
		{name: "accepts another Secret for a shared token", after: "global: {workhorse: {secret: other}}"},
		{
			name:        "refuses another Secret for Praefect's generated password",
			before:      praefect(""),
			after:       praefect("dbSecret: {secret: other}"),
			wantErrorAt: "global.praefect.dbSecret.secret",
		},
		{
			name:        "refuses another key for Praefect's generated password",
			before:      praefect(""),
			after:       praefect("dbSecret: {key: other}"),
			wantErrorAt: "global.praefect.dbSecret.key",
		},
		{
			name:   "accepts the user's own password for Praefect",
			before: praefect(""),
			after:  praefect("psql: {host: postgresql}, dbSecret: {secret: own}"),
		},
	}

	for _, version := range []string{"10.3.0", "10.7.0"} {
		t.Run(version, func(t *testing.T) {
			skipWithoutChart(t, version)
			for i := range tests {
				tests[i].version = version
			}
			checkEdits(t, newReviewer(t, publishedCharts(t)), tests)
		})
	}
}

func TestAnotherPasswordOfPraefectIsOnlyAWarningIfASecretMayNameTheServer(t *testing.T) {
	const fromSecret = "chart: {valuesFrom: [{kind: Secret, name: more}]}"
	password := func(secret string) string {
		return chartValues("global: {praefect: {enabled: true, dbSecret: {secret: " + secret + "}}}")
	}
	skipWithoutChart(t, "10.7.0")
	webhook := asWebhook(newReviewer(t, publishedCharts(t)))
	stored := runningCore(t, "10.7.0", nginxIngress, fromSecret, password("own"))
	updated := gitLabCore(t, "10.7.0", nginxIngress, fromSecret, password("other"))

	faults := withCode(reviewUpdate(t, webhook, stored, updated).Verdict.Faults, finding.DataDetached)

	expectFindings(t, faults, "warning DataDetached spec.chart.values.global.praefect.dbSecret.secret")
}

// checkEdits reviews each edit in a subtest. A refused edit must pass with the annotation that its error advises.
func checkEdits(t *testing.T, reviewer *admit.Reviewer, tests []valuesEdit) {
	t.Helper()

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			version := cmp.Or(tt.version, "10.3.0")
			spec := []string{backupStorage, nginxIngress}
			if !tt.noRegistryStorage {
				spec = append(spec, registryWithStorage)
			}
			stored := runningCore(t, version, append(spec, chartValues(tt.before))...)
			updated := gitLabCore(t, version, append(spec, chartValues(tt.after))...)

			review := reviewUpdate(t, reviewer, stored, updated)

			requireRender(t, review)
			faults := dataFindings(review)
			switch {
			case tt.wantErrorAt != "":
				expectFindings(t, faults, "error DataDetached spec.chart.values."+tt.wantErrorAt)

				updated.SetAnnotations(map[string]string{binding.AnnotationAccept: advisedAcceptance(t, faults)})
				if got := dataFindings(reviewUpdate(t, reviewer, stored, updated)); finding.Refused(got) {
					t.Errorf("findings with the advised annotation = %v, want no error", got)
				}
			case tt.wantWarningAt != "":
				expectFindings(t, faults, "warning DataDetached spec.chart.values."+tt.wantWarningAt)
			default:
				expectNoFindings(t, faults)
			}
		})
	}
}
