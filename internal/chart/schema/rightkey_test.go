package schema

import (
	"slices"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// siteChart returns a chart with the subcharts group.web, registry and issuer.
func siteChart(t *testing.T) *chart.Chart {
	t.Helper()
	const webDefaults = `
image: w
replicaCount: 1
resources: {}
ingress: {enabled: true, className: a}
metrics: {port: 1}
upstream: {port: 1}
deployment: {livenessProbe: {periodSeconds: 1}}
proxy: {livenessProbe: {periodSeconds: 1}}
jobs: {config: ""}
storage: {volume: {accessMode: a}}
backup: {cron: {at: x}}
vacuum: {cron: {at: x}}
rbac: {create: true}`
	const webTemplate = "{{ .Values.replicaCount | default .Values.deployment.replicaCount }}" +
		"{{ .Values.storage.quotaMode }}" +
		"{{ if .Values.global.removed.enabled }}{{ end }}" +
		"{{ if .Values.global.web.enabled }}{{ end }}"

	const registryDefaults = "{image: r, logLevel: a, storage: {secret: s}, hpa: {minReplicas: 2, maxReplicas: 4}}"
	const registryTemplate = `{{ if hasKey .Values "minReplicas" }}{{ fail "moved" }}{{ end }}`

	const siteDefaults = `
installIssuer: true
global:
  smtp: {address: a}
  time_zone: UTC
  ingress: {enabled: true}
  affinity: {}
  app: {ldap: {servers: {}}, enableUsagePing: true}
  registry: {bucket: a}
  web: {enabled: true}
  db: {connectTimeout: 1, password: {secret: a}}
  cache: {host: a}`

	site := readingChart(t, "site", siteDefaults, "")
	site.charts = []made{
		{name: "group", charts: []made{readingChart(t, "web", webDefaults, webTemplate)}},
		readingChart(t, "registry", registryDefaults, registryTemplate),
		readingChart(t, "issuer", "{image: i}", ""),
	}
	site.deps = []*helmchart.Dependency{{Name: "issuer", Condition: "installIssuer"}}
	return site.chart(t)
}

func TestAWrongKeyNamesTheKeyThatDoesTheJob(t *testing.T) {
	tests := []struct {
		name     string
		values   string
		wantKeys []string
	}{
		{
			name:     "a subchart's switch is its condition",
			values:   "issuer: {install: false}",
			wantKeys: []string{"installIssuer"},
		},
		{
			name:     "a subchart's switch under global",
			values:   "global: {issuer: {enabled: false}}",
			wantKeys: []string{"installIssuer"},
		},
		{
			name:     "a subchart's switch is a global",
			values:   "group: {web: {install: false}}",
			wantKeys: []string{"global.web.enabled"},
		},
		{
			name:     "a synonym of replicaCount",
			values:   "group: {web: {replicas: 2}}",
			wantKeys: []string{"group.web.replicaCount"},
		},
		{
			name:     "a synonym of create",
			values:   "group: {web: {rbac: {enabled: false}}}",
			wantKeys: []string{"group.web.rbac.create"},
		},
		{
			name:     "a longer name of className",
			values:   "group: {web: {ingress: {ingressClassName: b}}}",
			wantKeys: []string{"group.web.ingress.className"},
		},
		{
			name:     "replicas of an autoscaler",
			values:   "registry: {hpa: {replicas: 3}}",
			wantKeys: []string{"registry.hpa.maxReplicas", "registry.hpa.minReplicas"},
		},
		{
			name:     "a nested switch that is one key",
			values:   "global: {app: {usagePing: {enabled: false}}}",
			wantKeys: []string{"global.app.enableUsagePing"},
		},
		{
			name:     "a synonym beside an undeclared fallback",
			values:   "group: {web: {deployment: {replicas: 2}}}",
			wantKeys: []string{"group.web.replicaCount"},
		},
		{
			name:     "a misspelled map",
			values:   "group: {web: {deplymnt: {other: 2}}}",
			wantKeys: []string{"group.web.deployment"},
		},
		{
			name:     "a typo beside an undeclared fallback",
			values:   "group: {web: {deployment: {replicasCount: 2}}}",
			wantKeys: []string{"group.web.replicaCount"},
		},
		{
			name:     "a dotted key",
			values:   "global.smtp.address: b",
			wantKeys: []string{"global.smtp.address"},
		},
		{
			name:     "a probe belongs to the deployment",
			values:   "group: {web: {livenessProbe: {periodSeconds: 2}}}",
			wantKeys: []string{"group.web.deployment.livenessProbe"},
		},
		{
			name:     "a key two levels too high",
			values:   "group: {web: {accessMode: b}}",
			wantKeys: []string{"group.web.storage.volume.accessMode"},
		},
		{
			name:     "an undeclared key one level too high",
			values:   "group: {web: {quotaMode: b}}",
			wantKeys: []string{"group.web.storage.quotaMode"},
		},
		{
			name:     "a map that fits two places",
			values:   "group: {web: {cron: {at: z}}}",
			wantKeys: []string{"group.web.backup.cron", "group.web.vacuum.cron"},
		},
		{
			name:     "a key in an unrelated map",
			values:   "group: {web: {ingress: {replicaCount: 2}}}",
			wantKeys: []string{"group.web.replicaCount"},
		},
		{
			name:     "a map one level too deep",
			values:   "group: {web: {deployment: {resources: {}}}}",
			wantKeys: []string{"group.web.resources"},
		},
		{
			name:     "a subchart without its parent",
			values:   "web: {replicaCount: 2}",
			wantKeys: []string{"group.web"},
		},
		{
			name:     "a subchart under a wrong parent",
			values:   "group: {registry: {storage: {secret: t}}}",
			wantKeys: []string{"registry"},
		},
		{
			name:     "a map whose keys belong to different places",
			values:   "group: {registry: {minReplicas: 1, bucket: b}}",
			wantKeys: []string{"global.registry.bucket", "registry.hpa.minReplicas"},
		},
		{
			name:     "a typo in a subchart's key under global",
			values:   "global: {registry: {storag: {secret: t}}}",
			wantKeys: []string{"registry.storage.secret"},
		},
		{
			name:     "a global under a subchart",
			values:   "group: {ingress: {enabled: true}}",
			wantKeys: []string{"global.ingress"},
		},
		{
			name:     "a nested global at the top level",
			values:   "ldap: {servers: {main: {host: h}}}",
			wantKeys: []string{"global.app.ldap"},
		},
		{
			name:     "a global map one level too deep",
			values:   "global: {app: {smtp: {address: b}}}",
			wantKeys: []string{"global.smtp"},
		},
		{
			name:     "a global scalar one level too deep",
			values:   "global: {app: {time_zone: CET}}",
			wantKeys: []string{"global.time_zone"},
		},

		// These get no suggestion: each resembles a key that configures something else.
		{name: "create is not an Ingress's enabled", values: "group: {web: {ingress: {create: false}}}"},
		{name: "a short key of two deeper maps", values: "group: {web: {at: z}}"},
		{name: "a map where a scalar is read", values: "group: {web: {quotaMode: {enabled: true}}}"},
		{name: "a subchart's key at the top level", values: "logLevel: b"},
		{name: "a subchart's key under global", values: "global: {replicaCount: 2}"},
		{name: "a key of another service", values: "global: {cache: {connectTimeout: 2}}"},
		{name: "the shared database under one component", values: "global: {web: {db: {password: {secret: b}}}}"},
		{name: "another subchart's switch", values: "group: {web: {issuer: {enabled: false}}}"},
		{name: "another subchart's autoscaler", values: "group: {web: {minReplicas: 2}}"},
		{name: "a port of something else", values: "group: {web: {port: 2}}"},
		{name: "the resources of another workload", values: "group: {web: {jobs: {resources: {limits: 1}}}}"},
		{name: "a global affinity under one subchart", values: "registry: {affinity: {a: b}}"},
		{name: "a global switch under one subchart", values: "registry: {ingress: {enabled: false}}"},
		{name: "a global switch under an unknown key", values: "other: {ingress: {enabled: false}}"},
		{name: "an exception that turns a global map off", values: "global: {app: {ingress: {enabled: false}}}"},
		{name: "an exception from the user's map", values: "global: {app: {smtp: {address: b}}, smtp: {address: c}}"},
		{name: "an exception for a group that turns a global map off", values: "group: {ingress: {enabled: false}}"},
		{name: "an exception for a group", values: "{group: {smtp: {address: b}}, global: {smtp: {address: c}}}"},
		{name: "a switch for a map that has none", values: "smtp: {install: false}"},
		{name: "a boolean where a map is read", values: "smtp: false"},
		{name: "an undeclared switch", values: "removed: {enabled: false}"},
	}

	site := siteChart(t)
	checker := NewChecker()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := suggestedKeys(t, checker, site, freeFormValues(decode(t, tt.values)))

			if !slices.Equal(got, tt.wantKeys) {
				t.Errorf("suggestions for %q = %q, want %q", tt.values, got, tt.wantKeys)
			}
		})
	}
}

func TestTheAdviceForAWrongKeyIsComplete(t *testing.T) {
	tests := []struct{ name, values, wantText string }{
		{
			name:     "shows where a map belongs",
			values:   "web: {replicaCount: 2}",
			wantText: "reads: group: {web: ...}",
		},
		{
			name:     "names the type of the right key",
			values:   "registry: {logLevels: [b]}",
			wantText: "registry.logLevel, takes a string",
		},
		{
			name:     "shows a number at both of its keys",
			values:   "registry: {replicas: 3}",
			wantText: "reads: registry: {hpa: {maxReplicas: 3, minReplicas: 3}}",
		},
		{
			name:     "does not repeat a string",
			values:   "registry: {bucket: private}",
			wantText: "reads: global: {registry: {bucket: ...}}",
		},
		{
			name:     "says that the right key is set too",
			values:   "{issuer: {install: false}, installIssuer: true}",
			wantText: "installIssuer, is set too, so replace its value",
		},
		{
			name:     "says where the chart reads a map that stays in its section",
			values:   "global: {app: {smtp: {address: b}}, smtp: {address: c}}",
			wantText: "the chart reads such a map at global.smtp, but not for this section alone",
		},
		{
			name:     "says where the chart reads a part of a map that stays in its section",
			values:   "global: {app: {smtp: {address: b, flavour: a}}, smtp: {address: c}}",
			wantText: "the chart reads such a map at global.smtp, but",
		},
		{
			name:     "advises removal if no key is similar",
			values:   "global: {cache: {flavour: a}}",
			wantText: "known keys: host; if no other key does the job, remove this key",
		},
		{
			name:     "lists the keys of a subchart's map",
			values:   "group: {web: {rbac: {flavour: a}}}",
			wantText: "known keys: create;",
		},
	}

	site := siteChart(t)
	checker := NewChecker()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			warnings, err := checker.Unknown(t.Context(), site, freeFormValues(decode(t, tt.values)), nil)
			if err != nil {
				t.Fatalf("Unknown() error = %v", err)
			}
			if len(warnings) != 1 {
				t.Fatalf("warnings = %q, want one", lines(warnings))
			}

			if got := warnings[0].Text(); !strings.Contains(got, tt.wantText) {
				t.Errorf("warning = %q, want it to contain %q", got, tt.wantText)
			}
		})
	}
}

func TestAdviceDoesNotDependOnReferencedValues(t *testing.T) {
	site := siteChart(t)
	checker := NewChecker()
	wrongKeys := decode(t, "group: {web: {replicas: 2, className: b}}")
	inline := values.Tree(values.FreeForm, "spec.chart.values", wrongKeys)
	relatedKeys := decode(t, "group: {web: {replicaCount: 3, ingress: {enabled: false}}}")
	secret := values.ReferenceTree("spec.chart.valuesFrom[0]", "Secret s", true, relatedKeys)

	want, err := checker.Unknown(t.Context(), site, values.Merge(inline), nil)
	if err != nil {
		t.Fatalf("Unknown() error = %v", err)
	}
	if len(want) != 2 {
		t.Fatalf("warnings without the Secret = %q, want two", lines(want))
	}

	got, err := checker.Unknown(t.Context(), site, values.Merge(secret, inline), nil)
	if err != nil {
		t.Fatalf("Unknown() error = %v", err)
	}
	if !slices.Equal(lines(got), lines(want)) {
		t.Errorf("warnings with the Secret = %q, want %q", lines(got), lines(want))
	}
}

// suggestedKeys returns the keys that are suggested for the only wrong key of the values.
func suggestedKeys(t *testing.T, k *Checker, c *chart.Chart, effective values.Effective) []string {
	t.Helper()
	suspects, err := k.Suspects(t.Context(), c, effective)
	if err != nil {
		t.Fatalf("Suspects() error = %v", err)
	}
	if len(suspects) != 1 {
		t.Fatalf("Suspects() = %v, want one", suspects)
	}

	finder, err := k.newUnknownFinder(c, effective)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, m := range finder.findMoves(suspects[0].Path) {
		for _, target := range m.targets {
			got = append(got, target.String())
		}
	}
	return got
}

// readingChart returns a chart whose template reads each of its defaults by name.
func readingChart(t *testing.T, name, defaults, template string) made {
	t.Helper()
	tree := decode(t, defaults)
	actions := []string{template}
	values.Any(tree, nil, func(path values.Path, value any) bool {
		if entries, _ := value.(map[string]any); len(entries) == 0 {
			actions = append(actions, "{{ toYaml .Values."+path.String()+" }}")
		}
		return false
	})
	return made{name: name, values: tree, templates: map[string]string{"a.yaml": strings.Join(actions, "")}}
}
