package schema

import (
	"slices"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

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

func siteChart(t *testing.T) *chart.Chart {
	t.Helper()
	web := readingChart(t, "web", `{image: w, replicaCount: 1, resources: {}, ingress: {enabled: true, className: a}, metrics: {port: 1},
		upstream: {port: 1}, deployment: {livenessProbe: {periodSeconds: 1}}, proxy: {livenessProbe: {periodSeconds: 1}}, jobs: {config: ""},
		storage: {volume: {accessMode: a}}, backup: {cron: {at: x}}, vacuum: {cron: {at: x}}, rbac: {create: true}}`,
		"{{ .Values.replicaCount | default .Values.deployment.replicaCount }}{{ .Values.storage.quotaMode }}{{ if .Values.global.removed.enabled }}{{ end }}{{ if .Values.global.web.enabled }}{{ end }}")
	registry := readingChart(t, "registry", "{image: r, logLevel: a, storage: {secret: s}, hpa: {minReplicas: 2, maxReplicas: 4}}",
		`{{ if hasKey .Values "minReplicas" }}{{ fail "moved" }}{{ end }}`)
	site := readingChart(t, "site", `{installIssuer: true, global: {smtp: {address: a}, time_zone: UTC, ingress: {enabled: true}, affinity: {},
		app: {ldap: {servers: {}}, enableUsagePing: true}, registry: {bucket: a}, web: {enabled: true}, db: {connectTimeout: 1, password: {secret: a}},
		cache: {host: a}}}`, "")
	site.charts = []made{{name: "group", charts: []made{web}}, registry, readingChart(t, "issuer", "{image: i}", "")}
	site.deps = []*helmchart.Dependency{{Name: "issuer", Condition: "installIssuer"}}
	return site.chart(t)
}

// Law A2.
func TestAWrongKeyNamesTheKeyThatDoesTheJob(t *testing.T) {
	c := siteChart(t)
	k := NewChecker()
	for written, want := range map[string]string{
		"issuer: {install: false}":           "installIssuer",
		"global: {issuer: {enabled: false}}": "installIssuer",
		"group: {web: {install: false}}":     "global.web.enabled",

		"group: {web: {replicas: 2}}":                    "group.web.replicaCount",
		"group: {web: {rbac: {enabled: false}}}":         "group.web.rbac.create",
		"group: {web: {ingress: {ingressClassName: b}}}": "group.web.ingress.className",
		"registry: {hpa: {replicas: 3}}":                 "registry.hpa.maxReplicas registry.hpa.minReplicas",
		"global: {app: {usagePing: {enabled: false}}}":   "global.app.enableUsagePing",
		"group: {web: {deployment: {replicas: 2}}}":      "group.web.replicaCount",
		"group: {web: {deplymnt: {other: 2}}}":           "group.web.deployment",
		"group: {web: {deployment: {replicasCount: 2}}}": "group.web.replicaCount",
		"global.smtp.address: b":                         "global.smtp.address",

		"group: {web: {livenessProbe: {periodSeconds: 2}}}": "group.web.deployment.livenessProbe",
		"group: {web: {accessMode: b}}":                     "group.web.storage.volume.accessMode",
		"group: {web: {quotaMode: b}}":                      "group.web.storage.quotaMode",
		"group: {web: {cron: {at: z}}}":                     "group.web.backup.cron group.web.vacuum.cron",
		"group: {web: {ingress: {replicaCount: 2}}}":        "group.web.replicaCount",
		"group: {web: {deployment: {resources: {}}}}":       "group.web.resources",
		"web: {replicaCount: 2}":                            "group.web",
		"group: {registry: {storage: {secret: t}}}":         "registry",
		"group: {registry: {minReplicas: 1, bucket: b}}":    "global.registry.bucket registry.hpa.minReplicas",
		"global: {registry: {storag: {secret: t}}}":         "registry.storage.secret",
		"group: {ingress: {enabled: false}}":                "global.ingress",
		"ldap: {servers: {main: {host: h}}}":                "global.app.ldap",
		"global: {app: {smtp: {address: b}}}":               "global.smtp",
		"global: {app: {time_zone: CET}}":                   "global.time_zone",

		// Each of these resembles a key that configures something else.
		"group: {web: {ingress: {create: false}}}":   "",
		"group: {web: {at: z}}":                      "",
		"group: {web: {quotaMode: {enabled: true}}}": "",
		"logLevel: b":                                    "",
		"global: {replicaCount: 2}":                      "",
		"global: {cache: {connectTimeout: 2}}":           "",
		"global: {web: {db: {password: {secret: b}}}}":   "",
		"group: {web: {issuer: {enabled: false}}}":       "",
		"group: {web: {minReplicas: 2}}":                 "",
		"group: {web: {port: 2}}":                        "",
		"group: {web: {jobs: {resources: {limits: 1}}}}": "",
		"registry: {affinity: {a: b}}":                   "",
		"registry: {ingress: {enabled: false}}":          "",
		"other: {ingress: {enabled: false}}":             "",
		"smtp: {install: false}":                         "",
		"smtp: false":                                    "",
		"removed: {enabled: false}":                      "",
	} {
		effective := freeFormValues(decode(t, written))
		suspects, err := k.Suspects(t.Context(), c, effective)
		if err != nil || len(suspects) != 1 {
			t.Errorf("%s: got %d suspects, %v", written, len(suspects), err)
			continue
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
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %v, want %s", written, got, want)
		}
	}
}

func TestTheAdviceForAWrongKeyIsComplete(t *testing.T) {
	c := siteChart(t)
	k := NewChecker()
	for written, want := range map[string]string{
		"web: {replicaCount: 2}":                          "reads: group: {web: ...}",
		"registry: {logLevels: [b]}":                      "registry.logLevel, takes a string",
		"registry: {replicas: 3}":                         "reads: registry: {hpa: {maxReplicas: 3, minReplicas: 3}}",
		"registry: {bucket: private}":                     "reads: global: {registry: {bucket: ...}}",
		"{issuer: {install: false}, installIssuer: true}": "installIssuer, is set too, so replace its value",
		"global: {cache: {flavour: a}}":                   "known keys: host; if no other key does the job, remove this key",
		"group: {web: {rbac: {flavour: a}}}":              "known keys: create;",
	} {
		got, err := k.Unknown(t.Context(), c, freeFormValues(decode(t, written)), nil)
		if err != nil || len(got) != 1 || !strings.Contains(got[0].Text(), want) {
			t.Errorf("%s: got %v, %v, want %s", written, lines(got), err, want)
		}
	}
}

func TestAdviceDoesNotDependOnReferencedValues(t *testing.T) {
	c := siteChart(t)
	k := NewChecker()
	inline := values.Tree(values.FreeForm, "spec.chart.values", decode(t, "group: {web: {replicas: 2, className: b}}"))
	hidden := values.ReferenceTree("spec.chart.valuesFrom[0]", "Secret s", true, decode(t, "group: {web: {replicaCount: 3, ingress: {enabled: false}}}"))

	alone, err := k.Unknown(t.Context(), c, values.Merge(inline), nil)
	if err != nil || len(alone) != 2 {
		t.Fatal(lines(alone), err)
	}
	together, err := k.Unknown(t.Context(), c, values.Merge(hidden, inline), nil)
	if err != nil || !slices.Equal(lines(together), lines(alone)) {
		t.Errorf("got %v, %v, want %v", lines(together), err, lines(alone))
	}
}
