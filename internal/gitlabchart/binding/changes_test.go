package binding

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// files are the configuration of Rails below "production", by the names of its files without ".yml.erb". A name may start with
// a component and a slash, and "env" is that of the containers.
type files map[string]string

func (f files) objects(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for _, app := range databaseApps() {
		data := map[string]any{}
		for _, prefix := range []string{"", app + "/"} {
			for name, text := range f {
				if name, found := strings.CutPrefix(name, prefix); found && !strings.Contains(name, "/") {
					data[name+".yml.erb"] = "production: {" + text + "}"
				}
			}
		}
		workload, err := values.Decode(fmt.Appendf(nil,
			"{apiVersion: apps/v1, kind: Deployment, spec: {template: {metadata: {labels: {app: %s}}, spec: {containers: [{env: [%s]}]}}}}", app, f["env"]))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, &unstructured.Unstructured{Object: workload}, &unstructured.Unstructured{Object: map[string]any{
			"kind": "ConfigMap", "metadata": map[string]any{"labels": map[string]any{"app": app}}, "data": data,
		}})
	}
	return out
}

func storageAt(address string) files {
	return files{"gitlab": `repositories: {storages: {default: {gitaly_address: "` + address + `"}}}`}
}

const (
	mainDB    = "main: {host: pg, database: gitlab}"
	pooledDB  = "main: {host: pgbouncer, port: 6432, database: gitlab}"
	mainRedis = `url: "redis://redis:6379/0"`
)

func behind(sentinels string) files {
	return files{"resque": `url: "redis://mymaster:6379/0", sentinels: [` + sentinels + "]"}
}

func ldap(servers string) files { return files{"gitlab": "ldap: {servers: {" + servers + "}}"} }

func databaseURL(url string) files {
	return files{"database": mainDB, "env": `{name: DATABASE_URL, value: "` + url + `"}`}
}

func TestWhatAChangeOfTheConfigurationIsTold(t *testing.T) {
	for name, c := range map[string]struct {
		before, after files
		// want starts the only finding, and is empty for none.
		want string
	}{
		"Gitaly gets TLS":            {storageAt("tcp://a.example:8075"), storageAt("tls://a.example:9999"), ""},
		"Praefect gets TLS":          {storageAt("tcp://a.example:2305"), storageAt("tls://a.example:3305"), ""},
		"TLS on a port of one's own": {storageAt("tls://a.example:7001"), storageAt("tcp://a.example:7000"), ""},
		"TLS and another host":       {storageAt("tcp://a.example:8075"), storageAt("tls://b.example:9999"), "error: Gitaly storage default changes"},
		"TLS and another address":    {storageAt("tcp://[fd00::1]:8075"), storageAt("tls://[fd00::2]:8075"), "error: Gitaly storage default changes"},
		"TLS and a Praefect":         {storageAt("tcp://a.example:8075"), storageAt("tls://a.example:3305"), "error: Gitaly storage default changes"},
		"another port alone":         {storageAt("tcp://a.example:7000"), storageAt("tcp://a.example:7001"), "error: Gitaly storage default changes"},
		"another name server":        {storageAt("dns://10.0.0.1:53/a.example:2305"), storageAt("dns://10.0.0.2:53/a.example:2305"), ""},
		"another name to resolve":    {storageAt("dns://10.0.0.1:53/a.example:2305"), storageAt("dns://10.0.0.1:53/b.example:2305"), "error: Gitaly storage"},

		"PgBouncer is added": {files{"database": mainDB}, files{"database": pooledDB},
			"warning: the database changes from pg:5432/gitlab to pgbouncer:6432/gitlab; unless this is a pooler"},
		"sec gets a database": {files{"database": mainDB}, files{"database": mainDB + ", sec: {host: pg, database: sec}"},
			"warning: the sec database changes from pg:5432/gitlab to pg:5432/sec; its tables stay"},
		"sec loses it":            {files{"database": mainDB + ", sec: {host: pg, database: sec}"}, files{"database": mainDB}, "warning: the sec database"},
		"sec is spelled out":      {files{"database": mainDB}, files{"database": mainDB + ", sec: {host: pg.prod.svc, database: gitlab}"}, ""},
		"migrations go direct":    {files{"database": mainDB}, files{"database": mainDB, "migrations/database": "main: {host: primary, database: gitlab}"}, ""},
		"backups go direct":       {files{"database": pooledDB}, files{"database": pooledDB, "toolbox/database": mainDB}, ""},
		"backups go elsewhere":    {files{"database": mainDB}, files{"database": mainDB, "toolbox/database": "main: {host: b, database: gitlab}"}, "warning: the database of toolbox"},
		"migrations go astray":    {files{"database": mainDB}, files{"database": mainDB, "migrations/database": "main: {host: pg, database: b}"}, "warning: the database of migrations"},
		"a URL wins":              {files{"database": mainDB}, databaseURL("postgres://u:hunter2@b/gitlab"), "warning: the database changes from pg:5432/gitlab to b:5432/gitlab"},
		"a URL says the same":     {files{"database": mainDB}, databaseURL("postgres://u:hunter2@pg"), ""},
		"a URL does not parse":    {files{"database": mainDB}, databaseURL("postgres://u:1/hunter2@b/gitlab"), "warning: the database changes from pg:5432/gitlab to the URL in"},
		"a URL has a user with @": {files{"database": mainDB}, databaseURL("postgres://b/gitlab?user=u@b&password=hunter2"), "warning: the database changes from pg:5432/gitlab to b:5432/gitlab"},
		"a URL is in a Secret":    {files{"database": mainDB}, files{"database": mainDB, "env": "{name: DATABASE_URL, valueFrom: {secretKeyRef: {name: a, key: b}}}"}, "warning: the database"},
		"another Redis":           {files{"resque": mainRedis}, files{"resque": `url: "redis://:hunter2@b"`}, "warning: Redis changes from redis:6379/0 to b:6379/0;"},
		"another port of Redis":   {files{"resque": mainRedis}, files{"resque": `url: "redis://redis:6380"`}, "warning: Redis changes"},
		"Redis gets TLS":          {files{"resque": mainRedis}, files{"resque": `url: "rediss://redis:6380"`}, ""},
		"queues are split off":    {files{"resque": mainRedis}, files{"resque": mainRedis, "redis.queues": `url: "redis://b"`}, "warning: the Redis for queues changes"},
		"state is split off": {files{"resque": mainRedis}, files{"resque": mainRedis, "redis.shared_state": `url: "redis://b"`},
			"warning: the Redis for sessions, shared_state and trace_chunks changes"},
		"the cache is split off": {files{"resque": mainRedis}, files{"resque": mainRedis, "redis.cache": `url: "redis://b"`, "redis": "cache: {host: c}"}, ""},
		"only the cache moves":   {files{"resque": mainRedis}, files{"resque": `url: "redis://b"`, "redis.queues": mainRedis, "redis.shared_state": mainRedis}, ""},
		"an override wins":       {files{"redis.queues": mainRedis}, files{"redis.queues": mainRedis, "redis": "queues: {host: b}"}, "warning: the Redis for queues"},
		"a shard moves":          {files{"redis": "queues_shard_1: {host: a}"}, files{"redis": "queues_shard_1: {host: b}"}, "warning: the Redis for queues_shard_1"},
		"a shard is dropped":     {files{"resque": mainRedis, "redis": "queues_shard_1: {host: a}"}, files{"resque": mainRedis}, "warning: the Redis for queues_shard_1 is dropped"},
		"other Sentinels":        {behind("{host: a}, {host: b}"), behind("{host: c}"), "warning: Redis changes from mymaster/0 behind the Sentinels a, b to"},
		"a Sentinel is replaced": {behind("{host: a}, {host: b}"), behind("{host: c}, {host: a}"), ""},
		"another cluster":        {files{"redis.sessions": "cluster: [{host: a}]"}, files{"redis.sessions": `cluster: ["redis://b"]`}, "warning: the Redis for sessions"},

		"Pages gets another folder": {files{"gitlab": "pages: {local_store: {enabled: true, path: /a}}"}, files{"gitlab": "pages: {local_store: {enabled: true, path: /b}}"},
			"warning: the object store for pages changes"},
		"an LDAP server is renamed": {ldap("main: {host: a}"), ldap("corp: {host: a}"), "warning: LDAP server main is dropped"},
		"it gets another host":      {ldap("main: {host: a}"), ldap("main: {host: b}"), ""},
		"two swap their keys":       {ldap("main: {host: a}, x: {host: b}"), ldap("main: {host: b}, x: {host: a}"), "warning: LDAP server main changes"},
		"one is added":              {ldap("main: {host: a}"), ldap("main: {host: a}, x: {host: a}"), ""},
		"LDAP is switched off":      {ldap("main: {host: a}"), files{"gitlab": "ldap: {enabled: false}"}, ""},
	} {
		before, after := Of(c.before.objects(t), "prod"), Of(c.after.objects(t), "prod")
		shown := values.Merge(values.Tree(values.FreeForm, "values", map[string]any{"a": "b"}))
		var got []string
		for _, f := range Faults(Compare(before, after), Context{Before: shown, After: shown}) {
			got = append(got, f.Severity.String()+": "+f.Text())
		}
		if len(before.Places) == 0 || len(got) != min(1, len(c.want)) || !strings.HasPrefix(strings.Join(got, ""), c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if released := parseDescriptions(describe(after)); !maps.Equal(released.Places, after.Places) {
			t.Errorf("%s: a released record gives %#v, want %#v", name, released.Places, after.Places)
		}
		if strings.Contains(fmt.Sprintf("%#v", after), "hunter2") {
			t.Errorf("%s: a password is among the places: %v", name, after)
		}
	}
}

// The records are what the first format has for these files.
func TestARecordOfTheFirstFormatIsComparedInItsOwnTerms(t *testing.T) {
	const db = "pg:5432/gitlab"
	for name, c := range map[string]struct {
		record map[string]string
		now    files
		// changed is whether the files really differ from those of the record.
		changed bool
	}{
		"Sentinels":           {record: map[string]string{"redis": "mymaster/0"}, now: behind("{host: a}")},
		"a split Redis":       {record: map[string]string{"redis": "redis/0"}, now: files{"resque": mainRedis, "redis.queues": `url: "redis://b"`}},
		"a URL":               {record: map[string]string{"database/main of webservice": db}, now: databaseURL("postgres://b/other")},
		"a sec that has gone": {record: map[string]string{"database/main of webservice": db, "database/sec of webservice": "b:5432/sec"}, now: files{"database": mainDB}},
		"a name server":       {record: map[string]string{"gitaly-storage/default": "10.0.0.1:53"}, now: storageAt("dns://10.0.0.1:53/a.example:2305")},
		"a TLS port":          {record: map[string]string{"gitaly-storage/default": "a.example:9999"}, now: storageAt("tls://a.example:9999")},
		"TLS is turned on":    {record: map[string]string{"gitaly-storage/default": "a.example:2305"}, now: storageAt("tls://a.example:3305")},
		"a local store":       {record: map[string]string{"object-store/pages": "a local store"}, now: files{"gitlab": "pages: {local_store: {enabled: true, path: /a}}"}},
		"another Redis":       {record: map[string]string{"redis": "old/0"}, now: files{"resque": mainRedis}, changed: true},
		"another Gitaly":      {record: map[string]string{"gitaly-storage/default": "b.example"}, now: storageAt("tls://a.example:9999"), changed: true},
	} {
		now := Of(c.now.objects(t), "prod")
		if changes := Compare(parseDescriptions(c.record), now); (len(changes) > 0) != c.changed {
			t.Errorf("%s: %v", name, changes)
		}
		if changes := Compare(now.MergeOver(parseDescriptions(c.record)), now); len(changes) > 0 {
			t.Errorf("%s, once the record is written again: %v", name, changes)
		}
	}
}

func TestKeysAreLeftBehindOnlyOnTheSameDatabase(t *testing.T) {
	set := func(host, secret string) Set {
		return parseDescriptions(map[string]string{"database/main of webservice": host + ":5432/gitlab", "rails-keys": secret, "bucket/lfs": secret})
	}
	for name, c := range map[string]struct {
		before, after Set
		namespace     string
		want          int
	}{
		"another name":                  {set("pg", "a"), set("pg", "b"), "prod", 1},
		"the Secret keeps its name":     {set("pg", "a"), set("pg", "a"), "prod", 0},
		"another database":              {set("pg", "a"), set("other", "b"), "prod", 0},
		"another namespace":             {set("pg.example", "a"), set("pg.example", "a"), "new", 1},
		"a server in each of these two": {set("pg", "a"), set("pg", "a"), "new", 0},
	} {
		if got := KeysLeftBehind(c.before, c.after, "prod", c.namespace); len(got) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
