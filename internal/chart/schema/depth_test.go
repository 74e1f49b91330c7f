package schema

import "testing"

func TestAKeyAtTheWrongDepthNamesItsPlace(t *testing.T) {
	probe := "{livenessProbe: {periodSeconds: 1}}"
	web := made{name: "web", values: decode(t, `{image: w, replicaCount: 1, resources: {}, ingress: {enabled: true}, metrics: {port: 1}, upstream: {port: 1},
		deployment: `+probe+`, proxy: `+probe+`, jobs: {config: ""}, storage: {volume: {accessMode: a}}, backup: {cron: {at: x}}, vacuum: {cron: {at: x}}}`),
		templates: map[string]string{"a.yaml": "{{ .Values.storage.className }}{{ if .Values.global.removed.enabled }}{{ end }}"}}
	c := made{
		name:   "site",
		values: decode(t, "global: {smtp: {address: a}, time_zone: UTC, ingress: {enabled: true}, affinity: {}, app: {ldap: {servers: {}}}}"),
		charts: []made{{name: "group", charts: []made{web}}, {name: "registry", values: decode(t, "{image: r, storage: {secret: s}}")}},
	}.chart(t)
	k := NewChecker()
	for written, want := range map[string]string{
		"group: {web: " + probe + "}":                    `"deployment.livenessProbe"`,
		"group: {web: {accessMode: b}}":                  `"storage.volume.accessMode"`,
		"group: {web: {className: b}}":                   `"storage.className"`,
		"group: {web: {cron: {at: z}}}":                  `"backup.cron" or "vacuum.cron"`,
		"group: {web: {ingress: {replicaCount: 2}}}":     `the full path "group.web.replicaCount"`,
		"group: {web: {deployment: {resources: {}}}}":    `the full path "group.web.resources"`,
		"web: {replicaCount: 2}":                         `"group.web"`,
		"group: {registry: {storage: {secret: t}}}":      `the full path "registry"`,
		"group: {ingress: {enabled: false}}":             `the full path "global.ingress"`,
		"ldap: {servers: {main: {host: h}}}":             `"global.app.ldap"`,
		"global: {app: {smtp: {address: b}}}":            `the full path "global.smtp"`,
		"global: {app: {time_zone: CET}}":                `the full path "global.time_zone"`,
		"group: {web: {port: 2}}":                        "",
		"group: {web: {jobs: {resources: {limits: 1}}}}": "",
		"registry: {affinity: {a: b}}":                   "",
		"registry: {ingress: {enabled: false}}":          "",
		"smtp: {install: false}":                         "",
		"smtp: false":                                    "",
		"removed: {enabled: false}":                      "",
	} {
		if want != "" {
			want = "did you mean " + want + "?"
		} else {
			want = "check its spelling and indentation"
		}
		got, err := k.Unknown(t.Context(), c, freeFormValues(decode(t, written)), nil)
		if err != nil || len(got) != 1 || got[0].Remedy != want {
			t.Errorf("%s: got %v, %v, want %s", written, lines(got), err, want)
		}
	}
}
