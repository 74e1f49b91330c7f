package binding

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	mainDB    = "main: {host: pg, database: gitlab}"
	pooledDB  = "main: {host: pgbouncer, port: 6432, database: gitlab}"
	mainRedis = `url: "redis://redis:6379/0"`
)

// railsFiles has the YAML below "production" of each configuration file of Rails, by its name without ".yml.erb".
type railsFiles map[string]string

// railsConfig is the configuration of all components that run Rails.
type railsConfig struct {
	files       railsFiles
	ownDatabase map[string]string // Replaces the file "database" for single components.
	env         string            // A variable of all containers, as YAML.
}

// changeCase is an edit of the configuration. The password "hunter2" must never be recorded.
type changeCase struct {
	name          string
	before, after railsConfig
	want          string // The start of the only finding, or empty for none.
}

func TestAnotherGitalyIsRefusedButAnotherWayToReachItIsNot(t *testing.T) {
	runChangeCases(t, []changeCase{
		{
			name:   "Gitaly gets TLS",
			before: withGitaly("tcp://a.example:8075"),
			after:  withGitaly("tls://a.example:9999"),
		},
		{
			name:   "Praefect gets TLS",
			before: withGitaly("tcp://a.example:2305"),
			after:  withGitaly("tls://a.example:3305"),
		},
		{
			name:   "TLS on a custom port",
			before: withGitaly("tls://a.example:7001"),
			after:  withGitaly("tcp://a.example:7000"),
		},
		{
			name:   "TLS and another host",
			before: withGitaly("tcp://a.example:8075"),
			after:  withGitaly("tls://b.example:9999"),
			want:   "error: Gitaly storage default changes",
		},
		{
			name:   "TLS and another address",
			before: withGitaly("tcp://[fd00::1]:8075"),
			after:  withGitaly("tls://[fd00::2]:8075"),
			want:   "error: Gitaly storage default changes",
		},
		{
			name:   "TLS and a Praefect",
			before: withGitaly("tcp://a.example:8075"),
			after:  withGitaly("tls://a.example:3305"),
			want:   "error: Gitaly storage default changes",
		},
		{
			name:   "another port alone",
			before: withGitaly("tcp://a.example:7000"),
			after:  withGitaly("tcp://a.example:7001"),
			want:   "error: Gitaly storage default changes",
		},
		{
			name:   "another name server",
			before: withGitaly("dns://10.0.0.1:53/a.example:2305"),
			after:  withGitaly("dns://10.0.0.2:53/a.example:2305"),
		},
		{
			name:   "another name to resolve",
			before: withGitaly("dns://10.0.0.1:53/a.example:2305"),
			after:  withGitaly("dns://10.0.0.1:53/b.example:2305"),
			want:   "error: Gitaly storage",
		},
	})
}

func TestAnotherDatabaseIsRefusedOnlyIfItsNameDiffers(t *testing.T) {
	runChangeCases(t, []changeCase{
		{
			name:   "PgBouncer is added",
			before: withDatabase(mainDB),
			after:  withDatabase(pooledDB),
			want: "warning: the database changes from pg:5432/gitlab to pgbouncer:6432/gitlab; " +
				"unless this is a pooler",
		},
		{
			name:   "sec gets a database",
			before: withDatabase(mainDB),
			after:  withDatabase(mainDB + ", sec: {host: pg, database: sec}"),
			want:   "error: the sec database changes from pg:5432/gitlab to pg:5432/sec; its tables stay",
		},
		{
			name:   "sec loses its database",
			before: withDatabase(mainDB + ", sec: {host: pg, database: sec}"),
			after:  withDatabase(mainDB),
			want:   "error: the sec database",
		},
		{
			name:   "sec is spelled out",
			before: withDatabase(mainDB),
			after:  withDatabase(mainDB + ", sec: {host: pg.prod.svc, database: gitlab}"),
		},
		{
			name:   "migrations connect directly to the primary",
			before: withDatabase(mainDB),
			after:  withDatabase(mainDB).except("migrations", "main: {host: primary, database: gitlab}"),
		},
		{
			name:   "backups bypass the pooler",
			before: withDatabase(pooledDB),
			after:  withDatabase(pooledDB).except("toolbox", mainDB),
		},
		{
			name:   "backups use another host",
			before: withDatabase(mainDB),
			after:  withDatabase(mainDB).except("toolbox", "main: {host: b, database: gitlab}"),
			want:   "warning: the database of toolbox",
		},
		{
			name:   "migrations use another database name",
			before: withDatabase(mainDB),
			after:  withDatabase(mainDB).except("migrations", "main: {host: pg, database: b}"),
			want:   "error: the database of migrations",
		},
		{
			name:   "DATABASE_URL overrides the file",
			before: withDatabase(mainDB),
			after:  withDatabaseURL("postgres://u:hunter2@b/gitlab"),
			want:   "warning: the database changes from pg:5432/gitlab to b:5432/gitlab",
		},
		{
			name:   "DATABASE_URL says the same",
			before: withDatabase(mainDB),
			after:  withDatabaseURL("postgres://u:hunter2@pg"),
		},
		{
			name:   "DATABASE_URL does not parse",
			before: withDatabase(mainDB),
			after:  withDatabaseURL("postgres://u:1/hunter2@b/gitlab"),
			want:   "warning: the database changes from pg:5432/gitlab to the URL in",
		},
		{
			name:   "DATABASE_URL has a user with @",
			before: withDatabase(mainDB),
			after:  withDatabaseURL("postgres://b/gitlab?user=u@b&password=hunter2"),
			want:   "warning: the database changes from pg:5432/gitlab to b:5432/gitlab",
		},
		{
			name:   "DATABASE_URL is in a Secret",
			before: withDatabase(mainDB),
			after:  withVariable("{name: DATABASE_URL, valueFrom: {secretKeyRef: {name: a, key: b}}}"),
			want:   "warning: the database",
		},
	})
}

func TestAnotherRedisGetsAWarningUnlessItHoldsOnlyTheCache(t *testing.T) {
	runChangeCases(t, []changeCase{
		{
			name:   "another Redis",
			before: withRedis(mainRedis),
			after:  withRedis(`url: "redis://:hunter2@b"`),
			want:   "warning: Redis changes from redis:6379/0 to b:6379/0;",
		},
		{
			name:   "another port of Redis",
			before: withRedis(mainRedis),
			after:  withRedis(`url: "redis://redis:6380"`),
			want:   "warning: Redis changes",
		},
		{
			name:   "Redis gets TLS",
			before: withRedis(mainRedis),
			after:  withRedis(`url: "rediss://redis:6380"`),
		},
		{
			name:   "queues are split off",
			before: withRedis(mainRedis),
			after:  withFiles(railsFiles{"resque": mainRedis, "redis.queues": `url: "redis://b"`}),
			want:   "warning: the Redis for queues changes",
		},
		{
			name:   "state is split off",
			before: withRedis(mainRedis),
			after:  withFiles(railsFiles{"resque": mainRedis, "redis.shared_state": `url: "redis://b"`}),
			want:   "warning: the Redis for sessions, shared_state and trace_chunks changes",
		},
		{
			name:   "the cache is split off",
			before: withRedis(mainRedis),
			after: withFiles(railsFiles{
				"resque":      mainRedis,
				"redis.cache": `url: "redis://b"`,
				"redis":       "cache: {host: c}",
			}),
		},
		{
			name:   "only the cache moves",
			before: withRedis(mainRedis),
			after: withFiles(railsFiles{
				"resque":             `url: "redis://b"`,
				"redis.queues":       mainRedis,
				"redis.shared_state": mainRedis,
			}),
		},
		{
			name:   "redis.yml overrides the file of the queues",
			before: withFiles(railsFiles{"redis.queues": mainRedis}),
			after:  withFiles(railsFiles{"redis.queues": mainRedis, "redis": "queues: {host: b}"}),
			want:   "warning: the Redis for queues",
		},
		{
			name:   "a shard moves",
			before: withFiles(railsFiles{"redis": "queues_shard_1: {host: a}"}),
			after:  withFiles(railsFiles{"redis": "queues_shard_1: {host: b}"}),
			want:   "warning: the Redis for queues_shard_1",
		},
		{
			name:   "a shard is dropped",
			before: withFiles(railsFiles{"resque": mainRedis, "redis": "queues_shard_1: {host: a}"}),
			after:  withRedis(mainRedis),
			want:   "warning: the Redis for queues_shard_1 is dropped",
		},
		{
			name:   "other Sentinels",
			before: withSentinels("{host: a}, {host: b}"),
			after:  withSentinels("{host: c}"),
			want:   "warning: Redis changes from mymaster/0 behind the Sentinels a, b to",
		},
		{
			name:   "a Sentinel is replaced",
			before: withSentinels("{host: a}, {host: b}"),
			after:  withSentinels("{host: c}, {host: a}"),
		},
		{
			name:   "another cluster",
			before: withFiles(railsFiles{"redis.sessions": "cluster: [{host: a}]"}),
			after:  withFiles(railsFiles{"redis.sessions": `cluster: ["redis://b"]`}),
			want:   "warning: the Redis for sessions",
		},
	})
}

func TestAnotherPagesFolderOrLDAPKeyGetsAWarning(t *testing.T) {
	runChangeCases(t, []changeCase{
		{
			name:   "Pages gets another folder",
			before: withFiles(railsFiles{"gitlab": "pages: {local_store: {enabled: true, path: /a}}"}),
			after:  withFiles(railsFiles{"gitlab": "pages: {local_store: {enabled: true, path: /b}}"}),
			want:   "warning: the object store for pages changes",
		},
		{
			name:   "an LDAP server is renamed",
			before: withLDAP("main: {host: a}"),
			after:  withLDAP("corp: {host: a}"),
			want:   "warning: LDAP server main is dropped",
		},
		{
			name:   "an LDAP server gets another host",
			before: withLDAP("main: {host: a}"),
			after:  withLDAP("main: {host: b}"),
		},
		{
			name:   "two LDAP servers swap their keys",
			before: withLDAP("main: {host: a}, x: {host: b}"),
			after:  withLDAP("main: {host: b}, x: {host: a}"),
			want:   "warning: LDAP server main changes",
		},
		{
			name:   "an LDAP server is added",
			before: withLDAP("main: {host: a}"),
			after:  withLDAP("main: {host: a}, x: {host: a}"),
		},
		{
			name:   "LDAP is switched off",
			before: withLDAP("main: {host: a}"),
			after:  withFiles(railsFiles{"gitlab": "ldap: {enabled: false}"}),
		},
	})
}

// runChangeCases checks the finding of each case, and that its new bindings can be recorded safely.
func runChangeCases(t *testing.T, tests []changeCase) {
	t.Helper()

	// A finding names the old place only if the old values are known. Any values will do.
	known := values.Merge(values.Tree(values.FreeForm, "values", map[string]any{"a": "b"}))

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			g := NewWithT(t)
			before, after := tt.before.bindings(t), tt.after.bindings(t)
			g.Expect(before.Places).NotTo(BeEmpty(), "nothing was read from the old configuration")

			var findings []string
			for _, fault := range Faults(Compare(before, after), Context{Before: known, After: known}) {
				findings = append(findings, fault.Severity.String()+": "+fault.Text())
			}

			if tt.want == "" {
				g.Expect(findings).To(BeEmpty())
			} else {
				g.Expect(findings).To(ConsistOf(HavePrefix(tt.want)))
			}
			reread := parseDescriptions(releasedDescriptions(after))
			g.Expect(reread.Places).To(Equal(after.Places), "places after a round trip through the released format")
			g.Expect(fmt.Sprintf("%#v", after)).NotTo(ContainSubstring("hunter2"), "the bindings hold a password")
		})
	}
}

func withFiles(files railsFiles) railsConfig { return railsConfig{files: files} }

func withDatabase(text string) railsConfig { return withFiles(railsFiles{"database": text}) }

func withRedis(text string) railsConfig { return withFiles(railsFiles{"resque": text}) }

func withSentinels(sentinels string) railsConfig {
	return withRedis(`url: "redis://mymaster:6379/0", sentinels: [` + sentinels + "]")
}

func withGitaly(address string) railsConfig {
	return withFiles(railsFiles{"gitlab": `repositories: {storages: {default: {gitaly_address: "` + address + `"}}}`})
}

func withLDAP(servers string) railsConfig {
	return withFiles(railsFiles{"gitlab": "ldap: {servers: {" + servers + "}}"})
}

// withVariable has mainDB in its file, and a variable beside it.
func withVariable(variable string) railsConfig {
	return railsConfig{files: railsFiles{"database": mainDB}, env: variable}
}

func withDatabaseURL(url string) railsConfig {
	return withVariable(`{name: DATABASE_URL, value: "` + url + `"}`)
}

// except gives one component another database.
func (c railsConfig) except(component, database string) railsConfig {
	c.ownDatabase = map[string]string{component: database}
	return c
}

// bindings builds a Deployment and a ConfigMap for each component, and reads them with Of.
func (c railsConfig) bindings(t *testing.T) Set {
	t.Helper()

	var objects []*unstructured.Unstructured
	for _, app := range databaseApps() {
		data := map[string]any{}
		for name, text := range c.files {
			data[name+".yml.erb"] = "production: {" + text + "}"
		}
		if text, found := c.ownDatabase[app]; found {
			data["database.yml.erb"] = "production: {" + text + "}"
		}
		configMap := &unstructured.Unstructured{Object: map[string]any{"kind": "ConfigMap", "data": data}}
		configMap.SetLabels(map[string]string{"app": app})

		deployment := testfile.Object(t, fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
spec: {template: {metadata: {labels: {app: %s}}, spec: {containers: [{env: [%s]}]}}}`, app, c.env))
		objects = append(objects, deployment, configMap)
	}

	return Of(objects, "prod")
}
