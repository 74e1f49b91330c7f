package changes_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A check of a whole repository only counts minor warnings, and lists them with --all-warnings.

// unknownKeys are values that serverTemplate does not read. The chart's defaults are in registryRelease.
var unknownKeys = []struct {
	values    string
	wantMinor bool
}{
	{values: "logLevel: info"}, // The default of worker.logLevel differs.
	{values: "notary: {enabled: false}", wantMinor: true},
	{values: "replicas: 1", wantMinor: true}, // The default of server.replicas is 1 too.
	{values: "replicas: 2"},
	{values: "server: {logLevle: ''}"},
	{values: "server: {replicsa: 1}"},
	{values: "settings: {backupTarget: none}", wantMinor: true},
	{values: "settings: {backupTarget: s3}"},
	{values: "settings: {existingClaim: b}", wantMinor: true}, // The key backup.existingClaim means another claim.
	{values: "suffix: a", wantMinor: true},
	{values: "unread: 2"},
}

func TestAnUnknownKeyIsMinorUnlessACorrectionChangesSomething(t *testing.T) {
	for _, tt := range unknownKeys {
		t.Run(tt.values, func(t *testing.T) {
			t.Parallel()

			expectOneWarning(t, registryRelease(serverTemplate, tt.values), "UnknownValue", tt.wantMinor)
		})
	}
}

// The defaults have a boolean in config.cache, and a map in env.
func TestAValueOfAnotherTypeIsMinorIfTheChartSeemsToTakeIt(t *testing.T) {
	const (
		passesConfigOn = "all: {{ toYaml .Values.config | quote }}"
		testsCache     = "all: '{{ if .Values.config.cache }}on{{ end }}'"
		takesListOrMap = `all: '{{ range $k, $v := .Values.env }}` +
			`{{ if kindIs "map" $v }}{{ $v.name }}{{ else }}{{ $k }}{{ end }}{{ end }}'`
		takesOnlyMap      = "all: '{{ range $k, $v := .Values.env }}{{ $k }}{{ end }}'"
		listOfAllDefaults = "env: [{name: ZONE, value: a}, {name: USER, value: b}]"
	)
	defaults := Files{"vendor/web/values.yaml": "config: {cache: false}\nenv: {ZONE: UTC, USER: web}\n"}

	tests := []struct {
		name      string
		data      string // The template of a ConfigMap's data.
		values    string
		wantMinor bool
	}{
		{
			name:      "minor if the chart only passes the value on",
			data:      passesConfigOn,
			values:    "config: {cache: {enabled: false}}",
			wantMinor: true,
		},
		{
			name:   "listed if the chart tests the value",
			data:   testsCache,
			values: "config: {cache: {enabled: false}}",
		},
		{
			name:      "minor if the chart takes a list, and the list has all defaults",
			data:      takesListOrMap,
			values:    listOfAllDefaults,
			wantMinor: true,
		},
		{
			name:   "listed if the list loses a default",
			data:   takesListOrMap,
			values: "env: [{name: ZONE, value: a}]",
		},
		{
			name:   "listed if the chart takes only a map",
			data:   takesOnlyMap,
			values: listOfAllDefaults,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			files := registryRelease(ConfigMap{Data: " " + tt.data + " "}.YAML(), tt.values).With(defaults)

			expectOneWarning(t, files, "TableReplaced", tt.wantMinor)
		})
	}
}

// The user cannot correct a published chart. Its mistake is listed only if the user causes it or relies on that part.
func TestAMistakeOfAPublisherIsMinor(t *testing.T) {
	service := Object{
		Kind:     "Service",
		Name:     "web",
		Metadata: "labels: {app: web}",
		Body:     "spec: {selector: {app: web}, ports: [{name: http, port: 80}]}",
	}.YAML()
	wrongMonitorIf := func(condition string) string {
		selecting := Object{
			APIVersion: "monitoring.coreos.com/v1",
			Kind:       "ServiceMonitor",
			Name:       "web",
			Body:       "spec: {selector: {matchLabels: {app: wbe}}, endpoints: [{port: http}]}",
		}.YAML()

		return serverTemplate + service + "{{ if " + condition + " }}\n" + selecting + "{{ end }}"
	}
	serviceWithWrongPort := serverTemplate +
		Object{
			Kind: "Service",
			Name: "web",
			Body: "spec: {selector: {app: web}, " +
				"ports: [{port: 80, targetPort: {{ .Values.port | default \"https\" }}}]}",
		}.YAML()
	route := Object{
		APIVersion: "networking.k8s.io/v1",
		Kind:       "Ingress",
		Name:       "web",
		Namespace:  "web",
		Body:       "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}",
	}.YAML()
	patched := registryRelease(serviceWithWrongPort, "")
	patched["apps/web.yaml"] += "  postRenderers: [{kustomize: {images: [{name: web, newTag: '2'}]}}]\n"
	ownChart := FluxRelease{
		Template: serviceWithWrongPort,
		Spec: "values: {server: {replicas: 1, logLevel: a}, worker: {logLevel: a}, " +
			"settings: {zone: a}, backup: {backupTarget: a}}",
	}.Files().With(Files{"vendor/README": "none"})

	tests := []struct {
		name      string
		files     Files
		wantCode  string
		wantMinor bool
	}{
		{
			name:      "a wrong port is minor",
			files:     registryRelease(serviceWithWrongPort, ""),
			wantCode:  "ReferenceMissing",
			wantMinor: true,
		},
		{
			name:     "a wrong port is listed if an Ingress uses it",
			files:    registryRelease(serviceWithWrongPort, "").With(Files{"apps/route.yaml": route}),
			wantCode: "ReferenceMissing",
		},
		{
			name:     "a wrong port is listed if a post-renderer may cause it",
			files:    patched,
			wantCode: "ReferenceMissing",
		},
		{
			name:     "a wrong port is listed if the values set it",
			files:    registryRelease(serviceWithWrongPort, "port: htp"),
			wantCode: "ReferenceMissing",
		},
		{
			name:     "a wrong port is listed in the user's own chart",
			files:    ownChart,
			wantCode: "ReferenceMissing",
		},
		{
			name:      "a wrong monitor that comes with a component is minor",
			files:     registryRelease(wrongMonitorIf(".Values.gateway"), "gateway: true"),
			wantCode:  "SelectorUnmatched",
			wantMinor: true,
		},
		{
			name:     "a wrong monitor is listed if the values ask for it",
			files:    registryRelease(wrongMonitorIf(".Values.serviceMonitor"), "serviceMonitor: true"),
			wantCode: "SelectorUnmatched",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			expectOneWarning(t, tt.files, tt.wantCode, tt.wantMinor)
		})
	}
}

// The cluster applies only the folder apps.
func TestAWarningIsMinorIfNothingAppliesItsFile(t *testing.T) {
	const malformedYAML = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a\n"
	unknownField := Object{Kind: "ConfigMap", Name: "a", Namespace: "web", Body: "type: Opaque"}.YAML()
	removedAPI := Object{
		APIVersion: "image.toolkit.fluxcd.io/v1beta2",
		Kind:       "ImageRepository",
		Name:       "a",
		Namespace:  "web",
		Body:       "spec: {image: web, interval: 1h}",
	}.YAML()
	cluster := registryRelease(serverTemplate, "")

	tests := []struct {
		name      string
		files     Files
		wantCode  string
		wantMinor bool
	}{
		{
			name:      "malformed YAML in an unapplied folder is minor",
			files:     cluster.With(Files{"notes/settings.yaml": malformedYAML}),
			wantCode:  "ManifestInvalid",
			wantMinor: true,
		},
		{
			name: "an unknown field in an unapplied overlay is minor",
			files: cluster.With(Files{
				"old/kustomization.yaml": "resources: [a.yaml]\n",
				"old/a.yaml":             unknownField,
			}),
			wantCode:  "FieldUnknown",
			wantMinor: true,
		},
		{
			name:     "an unknown field in an applied file is listed",
			files:    cluster.With(Files{"apps/a.yaml": unknownField}),
			wantCode: "FieldUnknown",
		},
		{
			name:      "a removed API in an unapplied file is minor",
			files:     cluster.With(Files{"old/images.yaml": removedAPI}),
			wantCode:  "APINotServed",
			wantMinor: true,
		},
		{
			name: "malformed YAML is listed if no cluster is known",
			files: Files{
				"notes/settings.yaml": malformedYAML,
				"web.yaml":            ConfigMap{}.YAML(),
				"vendor/README":       "none",
			},
			wantCode: "ManifestInvalid",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			expectOneWarning(t, tt.files, tt.wantCode, tt.wantMinor)
		})
	}
}

// Argo CD has no sync option selfHeal. Writing one is harmless only if the real field says the same.
func TestAFieldWrittenAsASyncOptionIsMinorIfTheFieldAgrees(t *testing.T) {
	tests := []struct {
		syncPolicy string
		wantMinor  bool
	}{
		{syncPolicy: "automated: {selfHeal: true}, syncOptions: [selfHeal=true]", wantMinor: true},
		{syncPolicy: "automated: {selfHeal: true}, syncOptions: [selfHeal=false]"},
		{syncPolicy: "automated: {selfHeal: false}, syncOptions: [selfHeal=true]"},
		{syncPolicy: "syncOptions: [selfHeal=true]"},
	}
	for _, tt := range tests {
		t.Run(tt.syncPolicy, func(t *testing.T) {
			g := NewWithT(t)
			files := Files{
				"app.yaml": Application{
					Name: "web",
					Path: "web",
					Spec: "syncPolicy: {" + tt.syncPolicy + "}",
				}.YAML(),
				"web/all.yaml":  ConfigMap{}.YAML(),
				"vendor/README": "none",
			}

			expectOneWarning(t, files, "FieldUnknown", tt.wantMinor)

			output := validateVendored(t, files, "--all-warnings")
			g.Expect(output).To(ContainSubstring("the field spec.syncPolicy.automated.selfHeal"))
		})
	}
}

const serverTemplate = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-server}
spec:
  replicas: {{ .Values.server.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: web
        args:
        - {{ .Values.server.logLevel }}
        - {{ .Values.worker.logLevel }}
        - {{ .Values.settings.zone }}
        - {{ .Values.backup.backupTarget }}
        ports: [{name: http, containerPort: 80}]
`

// registryRelease returns a cluster with a release of a published chart, which the folder vendor holds.
func registryRelease(template, values string) Files {
	release := `---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: shop, namespace: web}
spec: {type: oci, url: 'oci://charts.example.com'}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: web}
spec:
  interval: 1m
  chart: {spec: {chart: shop/web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: shop}}}
  values: {` + values + "}\n"

	return FluxCluster(Files{
		"apps/web.yaml":         release,
		".portcullis.yaml":      "version: 1\nexclude: [vendor]\n",
		"vendor/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"vendor/web/values.yaml": `server: {replicas: 1, logLevel: info}
worker: {logLevel: warn}
settings: {zone: a}
backup: {backupTarget: none, existingClaim: a}
unread: 1
`,
		"vendor/web/templates/server.yaml": template,
	})
}

// validateVendored returns the output of a passing check of the whole repository, with the charts in vendor.
func validateVendored(t *testing.T, files Files, flags ...string) string {
	t.Helper()
	g := NewWithT(t)

	output, exitCode := runWithoutBase(t, files, append([]string{"validate", ".", "--charts", "vendor"}, flags...)...)
	g.Expect(exitCode).To(Equal(cli.ExitOK), output)

	return output
}

// expectOneWarning checks that --all-warnings lists one warning, and that a plain run only counts it if it is minor.
func expectOneWarning(t *testing.T, files Files, code string, wantMinor bool) {
	t.Helper()
	g := NewWithT(t)
	note := "minor warnings are left out: 1 (1 " + code + "); list them with --all-warnings"

	output := validateVendored(t, files, "--all-warnings")
	g.Expect(Findings(output)).To(ConsistOf("warning "+code), output)
	g.Expect(output).NotTo(ContainSubstring("left out"))

	output = validateVendored(t, files)
	if wantMinor {
		g.Expect(Findings(output)).To(BeEmpty(), "want the warning to be minor:\n%s", output)
		g.Expect(output).To(ContainSubstring(note))
	} else {
		g.Expect(Findings(output)).To(ConsistOf("warning "+code), "want the warning to be listed:\n%s", output)
		g.Expect(output).NotTo(ContainSubstring(note))
	}
}
