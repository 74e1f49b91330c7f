package routes_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// guarded are the parts of a spec that turn on the components with data.
var guarded = []string{backups, ingress, exposed, storage, `
upgrade: {backup: {enabled: true}}
openbao:
  postgresql: {host: openbao.example.com, database: openbao, username: openbao, passwordSecretRef: {name: openbao, key: password}}
  serviceAccount: {name: openbao}
clickhouse: {url: "http://clickhouse.example.com:8123", database: gitlab, username: gitlab, passwordSecretRef: {name: clickhouse, key: password}}
chart: {values: {openbao: {ingress: {tls: {secretName: tls}}}, registry: {database: {enabled: true, configure: true, host: pg.example.com, password: {secret: registry}}}}}`}

// harmfulEdit separates an instance with those parts from some of its data.
type harmfulEdit struct {
	// guard is how a finding names the guard when that is off.
	guard, values string
	// since is the first chart that has the value.
	since string
	// before turns on a feature that the stand-ins lack.
	before string
}

func (e harmfulEdit) appliesTo(c *chart.Chart) bool {
	return !versioning.Older(c.Ref.Version, e.since) && (e.before == "" || !c.StandIn)
}

var harmfulEdits = []harmfulEdit{
	{guard: "the Rails keys", values: "global: {railsSecrets: {secret: other}}"},
	{guard: "the environment of the Rails keys", values: "shared-secrets: {env: staging}"},
	{guard: "the SSH host keys", values: "global: {shell: {hostKeys: {secret: other}}}"},
	{guard: "Gitaly storages", values: "global: {gitaly: {internal: {names: [second, default]}}}"},
	{guard: "the volume of the repositories", values: "gitlab: {gitaly: {persistence: {enabled: false}}}"},
	{guard: "its database", values: "global: {psql: {database: other}}"},
	{guard: "Redis", values: "global: {redis: {host: other.example.com}}"},
	{guard: "ClickHouse", values: "global: {clickhouse: {main: {database: other}}}"},
	{guard: "buckets", values: "global: {appConfig: {lfs: {bucket: other}}}"},
	{guard: "object stores", values: "global: {appConfig: {object_store: {connection: {secret: other}}}}"},
	{guard: "the bucket for backups", values: "global: {appConfig: {backups: {bucket: other}}}"},
	{guard: "the store for backups", values: "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: other}}}}}"},
	{guard: "the registry's storage", values: "registry: {storage: {secret: other}}"},
	{guard: "the registry's metadata", values: "registry: {database: {enabled: false}}"},
	{guard: "OpenBao's seal", values: "openbao: {config: {unseal: {static: {currentKeyId: other}}}}"},
	{guard: "OpenBao's database", values: "global: {openbao: {psql: {database: other}}}"},
	{guard: "Praefect's nodes and database", before: "global: {praefect: {enabled: true, psql: {host: pg}}}", values: "global: {praefect: {enabled: true, psql: {host: other}}}"},
	{guard: "LDAP servers", before: "global: {appConfig: {ldap: {servers: {main: {host: a}}}}}", values: "global: {appConfig: {ldap: {servers: {other: {host: a}}}}}"},
	{guard: "the unseal key", values: "global: {openbao: {unseal: {currentKeyField: other}}}", since: "10.4.0"},
}

// reviewEdit returns the findings for a change from the guarded parts with some values to those with others.
func reviewEdit(t *testing.T, r *admit.Reviewer, version, before, after string) []finding.Fault {
	t.Helper()
	parts := slices.Clip(guarded)
	return review(t, r, running(t, version, append(parts, chartValues(before))...), core(t, version, append(parts, chartValues(after))...)).Verdict.Faults
}

func withCode(faults []finding.Fault, codes ...finding.Code) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool { return !slices.Contains(codes, f.Code) })
}
