package routes_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// allDataComponents are the parts of a spec that turn on every component that keeps data.
var allDataComponents = []string{backupStorage, nginxIngress, sshLoadBalancer, registryWithStorage, `
upgrade: {backup: {enabled: true}}
openbao:
  postgresql:
    host: openbao.example.com
    database: openbao
    username: openbao
    passwordSecretRef: {name: openbao, key: password}
  serviceAccount: {name: openbao}
clickhouse:
  url: "http://clickhouse.example.com:8123"
  database: gitlab
  username: gitlab
  passwordSecretRef: {name: clickhouse, key: password}
chart:
  values:
    openbao: {ingress: {tls: {secretName: tls}}}
    registry:
      database: {enabled: true, configure: true, host: pg.example.com, password: {secret: registry}}`}

// harmfulEdit is a change of chart values that separates an instance with allDataComponents from some of its data.
type harmfulEdit struct {
	// guard names the data, in the words of the finding that says that it could not be compared.
	guard string
	// before are the values before the edit. They turn on a feature that the stand-ins lack.
	before string
	// after are the values after the edit.
	after string
	// since is the first chart that has the value.
	since string
}

// harmfulEdits has one edit for each kind of data. TestTheChartsAreSupported requires DataDetached for each, and
// TestAChangeOfShapeTurnsNoGuardOffInSilence repeats them on charts with other internal names.
var harmfulEdits = []harmfulEdit{
	{
		guard: "the Rails keys",
		after: "global: {railsSecrets: {secret: other}}",
	},
	{
		guard: "the environment of the Rails keys",
		after: "shared-secrets: {env: staging}",
	},
	{
		guard: "the SSH host keys",
		after: "global: {shell: {hostKeys: {secret: other}}}",
	},
	{
		guard: "Gitaly storages",
		after: "global: {gitaly: {internal: {names: [second, default]}}}",
	},
	{
		guard: "the volume of the repositories",
		after: "gitlab: {gitaly: {persistence: {enabled: false}}}",
	},
	{
		guard: "its database",
		after: "global: {psql: {database: other}}",
	},
	{
		guard: "Redis",
		after: "global: {redis: {host: other.example.com}}",
	},
	{
		guard: "ClickHouse",
		after: "global: {clickhouse: {main: {database: other}}}",
	},
	{
		guard: "buckets",
		after: "global: {appConfig: {lfs: {bucket: other}}}",
	},
	{
		guard: "object stores",
		after: "global: {appConfig: {object_store: {connection: {secret: other}}}}",
	},
	{
		guard: "the bucket for backups",
		after: "global: {appConfig: {backups: {bucket: other}}}",
	},
	{
		guard: "the store for backups",
		after: "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: other}}}}}",
	},
	{
		guard: "the registry's storage",
		after: "registry: {storage: {secret: other}}",
	},
	{
		guard: "the registry's metadata",
		after: "registry: {database: {enabled: false}}",
	},
	{
		guard: "OpenBao's seal",
		after: "openbao: {config: {unseal: {static: {currentKeyId: other}}}}",
	},
	{
		guard: "OpenBao's database",
		after: "global: {openbao: {psql: {database: other}}}",
	},
	{
		guard:  "Praefect's nodes and database",
		before: "global: {praefect: {enabled: true, psql: {host: pg}}}",
		after:  "global: {praefect: {enabled: true, psql: {host: other}}}",
	},
	{
		guard:  "LDAP servers",
		before: "global: {appConfig: {ldap: {servers: {main: {host: a}}}}}",
		after:  "global: {appConfig: {ldap: {servers: {other: {host: a}}}}}",
	},
	{
		guard: "the unseal key",
		after: "global: {openbao: {unseal: {currentKeyField: other}}}",
		since: "10.4.0",
	},
}

// appliesTo reports whether a chart has the feature that the edit changes.
func (e harmfulEdit) appliesTo(gitLabChart *chart.Chart) bool {
	if gitLabChart.StandIn && e.before != "" {
		return false
	}
	return !versioning.Older(gitLabChart.Ref.Version, e.since)
}

// reviewEdit returns the findings for a change of the chart values of a running instance with allDataComponents.
func reviewEdit(t *testing.T, reviewer *admit.Reviewer, version, before, after string) []finding.Fault {
	t.Helper()

	parts := slices.Clip(allDataComponents)
	stored := runningCore(t, version, append(parts, chartValues(before))...)
	updated := gitLabCore(t, version, append(parts, chartValues(after))...)
	return reviewUpdate(t, reviewer, stored, updated).Verdict.Faults
}
