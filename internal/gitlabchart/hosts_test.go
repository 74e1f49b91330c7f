package gitlabchart_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestAHostInTheValuesIsAHostAlone(t *testing.T) {
	const (
		server = "must be a host name or an IP address, without scheme, port or path"
		site   = "must be a DNS name, without scheme or path"
	)
	cases := map[string]struct {
		written string
		secret  bool
		want    map[string]string
	}{
		"a port behind the host of PostgreSQL": {
			written: `global: {psql: {host: "pg.example.com:5432"}}`,
			want:    map[string]string{"global.psql.host": server + ` (found "pg.example.com:5432")`},
		},
		"an address in place of the host of Redis, its sentinels and its queues": {
			written: `global: {redis: {host: "redis://redis", sentinels: [{host: a}, {host: "b:26379"}], queues: {host: "redis/0"}}}`,
			want: map[string]string{
				"global.redis.host":              server + ` (found "redis://redis")`,
				"global.redis.sentinels[1].host": server + ` (found "b:26379")`,
				"global.redis.queues.host":       server + ` (found "redis/0")`,
			},
		},
		"a part of the instance, an add-on": {
			written: `{registry: {database: {host: "pg:1"}}, siphonConnectionConfigMap: {data: {connection: {databases: {main: {host: "pg:1"}}}}}, clickhouse: {graph: {host: "ch:1"}}}`,
			want: map[string]string{
				"registry.database.host": server + ` (found "pg:1")`,
				"siphonConnectionConfigMap.data.connection.databases.main.host": server + ` (found "pg:1")`,
				"clickhouse.graph.host": server + ` (found "ch:1")`,
			},
		},
		"a host with a port is allowed only in the raw settings of Redis": {
			written: `global: {redis: {host: "redis:6379", redisYmlOverride: {extra: {host: "cache:6379"}}}}`,
			want:    map[string]string{"global.redis.host": server + ` (found "redis:6379")`},
		},
		"a password in an address is not repeated": {
			written: `global: {redis: {host: "redis://:Hunter2Hunter2@redis"}}`,
			want:    map[string]string{"global.redis.host": server},
		},
		"a host from a Secret is not repeated": {
			written: `global: {redis: {host: "redis:6379"}}`, secret: true,
			want: map[string]string{"spec (Secret s, global.redis.host)": server},
		},
		"an address in place of the domain": {
			written: `global: {hosts: {domain: "https://example.com", gitlab: {name: gitlab.example.com/}}}`,
			want: map[string]string{
				"global.hosts.domain":      site + ` (found "https://example.com")`,
				"global.hosts.gitlab.name": site + ` (found "gitlab.example.com/")`,
			},
		},
		"names, addresses, lists of names, templates and other values are none": {
			written: `{global: {psql: {host: "a.example.com,b.example.com", main: {host: "2001:db8::1"}, ci: {host: Primary.example.com.}}, ` +
				`redis: {host: "[2001:db8::1]", cache: {host: "{{ .Release.Name }}-redis:1"}}, hosts: {gitlab: {name: "gitlab.example.com:8443"}}}, ` +
				`nginx: {host: "http://a"}, host: "a:1"}`,
			want: map[string]string{},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var tree map[string]any
			if err := yaml.Unmarshal([]byte(c.written), &tree); err != nil {
				t.Fatal(err)
			}
			layer := values.Tree(values.FreeForm, "", tree)
			if c.secret {
				layer = values.ReferenceTree("spec", "Secret s", true, tree)
			}
			got := map[string]string{}
			for _, f := range gitlabchart.HostValues(values.Merge(layer)) {
				got[f.Field] = f.Message
				if strings.HasPrefix(f.Message, server) && !strings.HasSuffix(f.Remedy, "set the port in its own key") {
					t.Errorf("%s has the remedy %q", f.Field, f.Remedy)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("faults (-want +got):\n%s", diff)
			}
		})
	}
}
