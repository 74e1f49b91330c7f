package render

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	engine3 "helm.sh/helm/v3/pkg/engine"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	loader4 "helm.sh/helm/v4/pkg/chart/v2/loader"
	engine4 "helm.sh/helm/v4/pkg/engine"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// This package has its own template engine. The engines of Helm 3 and Helm 4 say what it must produce.
func TestTemplatesAgreeWithHelm(t *testing.T) {
	tests := []struct {
		name     string
		template string
		wantErr  bool // In Helm 4. Helm 3 also fails on the functions that it lacks.
	}{
		{name: "an empty template"},
		{
			name: "encoders of both Helm versions",
			template: `{{ toYaml .Values }}{{ toYamlPretty .Values.m }}{{ toToml .Values.m }}` +
				`{{ toJson .Chart }}{{ toJson .Release }}{{ typeOf .Template }}`,
		},
		{
			name: "encoders of Helm 4, and a missing field of the chart",
			template: `{{ toYaml .Values }}{{ mustToYaml .Values }}{{ toYamlPretty .Values }}` +
				`{{ toToml .Values.m }}{{ toJson .Chart }}{{ .Chart.nothing }}`,
		},
		{
			name: "decoding empty YAML",
			template: `{{ range list "" " " "# none" "null" "~" "---" }}` +
				`{{ set (fromYaml .) "a" 1 }}{{ toJson (fromYaml .) }}{{ toJson (fromYamlArray .) }}{{ end }}`,
		},
		{
			name: "decoding empty TOML and JSON",
			template: `{{ set (fromToml "") "a" 1 }}{{ set (fromJson "") "a" 1 }}` +
				`{{ toJson (fromJson "null") }}{{ toJson (fromJsonArray "null") }}`,
		},
		{
			name: "decoding a text again after changing the first result",
			template: `{{ fromYamlArray "- a" }}{{ fromJsonArray "[1]" }}{{ fromToml "a = 1" }}` +
				`{{ $_ := set (fromYaml "a: 1") "a" 2 }}{{ fromYaml "a: 1" }}`,
		},
		{
			name: "decoding malformed text",
			template: `{{ fromYaml "a: [" }}{{ fromYaml "" }}{{ fromYaml "- a" }}{{ (fromYaml "a: 1").a }}` +
				`{{ fromJson "x" }}{{ fromJson "{\"a\":1}" }}{{ kindOf (fromYaml "") }}`,
		},
		{
			name: "decoding lists and durations",
			template: `{{ fromYamlArray "- a" }}{{ fromJsonArray "[1]" }}{{ fromToml "a = 1" }}` +
				`{{ durationSeconds "1m" }}{{ durationRoundTo "61s" "1m" }}{{ mustToYaml .Values.no }}`,
		},
		{
			name: "named templates, subcharts and files",
			template: `{{ include "who" . }}{{ template "who" }}{{ include "lib" . }}{{ .Template.Name }}` +
				`{{ .Subcharts.b.Values.x }}{{ .Files.Get "f" }}{{ (.Files.Glob "f").AsConfig }}`,
		},
		{
			name: "tpl with a definition or without output",
			template: `{{ tpl "{{ define \"who\" }}inner{{ end }}{{ include \"who\" . }}" . }}` +
				`{{ include "who" . }}{{ tpl "" . }}{{ tpl "{{/* c */}}" . }}{{ tpl "<no value>" . }}`,
		},
		{
			name: "nested tpl, and include by path",
			template: `{{ tpl "{{ tpl .Values.t . }}{{ .Values.no }}{{ template \"who\" }}" . | len }}` +
				`{{ include (print .Template.BasePath "/_h.tpl") . }}`,
		},
		{
			name: "API versions",
			template: `{{ .Capabilities.APIVersions.Has "v1" }}{{ "x" | .Capabilities.APIVersions.Has | not }}` +
				`{{ has "v1" .Capabilities.APIVersions }}{{ .Values.Has }}`,
		},
		{
			name: "printing missing values and lists",
			template: `{{ .Capabilities.KubeVersion }}{{ print 1 nil .Values.no }}{{ printf "%s" .Values.no }}` +
				`{{ seq 3 }}{{ until 2 }}{{ concat (list 1) (list 2) }}{{ keys dict | toJson }}`,
		},
		{
			name: "required, lookup and set",
			template: `{{ required "m" .Values.m }}{{ required "m" false }}{{ lookup "v1" "Secret" "a" "b" }}` +
				`{{ $_ := set .Values.m "k" (add1 .Values.m.k) }}{{ (deepCopy .).Values.m }}`,
		},
		{
			name: "changing a deep copy of the context",
			template: `{{ $c := deepCopy . }}{{ $_ := set $c.Values.m "k" 9 }}{{ .Values.m }}` +
				`{{ $c.Files.Get "f" }}{{ typeOf $c.Values }}{{ toJson (omit $c "Capabilities") }}`,
		},
		{name: "deepCopy of a missing value", template: `{{ deepCopy .Values.no }}`, wantErr: true},
		{name: "reading the environment", template: `{{ env "HOME" }}`, wantErr: true},
		{name: "an unknown function in dead code", template: `{{ if false }}{{ nothing }}{{ end }}`, wantErr: true},
		{name: "an unknown template", template: `{{ include "none" . }}`, wantErr: true},
		{name: "an empty required value", template: `{{ required "m" "" }}`, wantErr: true},
		{name: "fail", template: `{{ fail "no" }}`, wantErr: true},
		{name: "a field of a missing value", template: `{{ .Values.no.below }}`, wantErr: true},
		{name: "a malformed duration", template: `{{ mustToDuration "x" }}`, wantErr: true},
		{name: "tpl of a malformed template", template: `{{ tpl "{{" . }}`, wantErr: true},
		{name: "tpl of a missing value", template: `{{ tpl .Values.no . }}`, wantErr: true},
		{name: "an argument of the wrong type", template: `{{ fromYamlArray 1 }}`, wantErr: true},
		{
			name:     "endless recursion",
			template: `{{ define "l" }}{{ include "l" . }}{{ end }}{{ include "l" . }}`,
			wantErr:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			umbrella := umbrellaChart(t, tt.template)

			compareWithHelm3(t, requestFor(umbrella, nil))
			helmErr := compareWithHelm4(t, helm4Request(umbrella, nil))

			if (helmErr != nil) != tt.wantErr {
				t.Errorf("Helm 4's error = %v, want an error: %t", helmErr, tt.wantErr)
			}
		})
	}
}

func TestThePublishedChartAgreesWithHelm4(t *testing.T) {
	request := helm4Request(published(t), gitlabValues(t))

	if err := compareWithHelm4(t, request); err != nil {
		t.Fatalf("Helm 4's error = %v, want none", err)
	}
}

// umbrellaChart returns a chart with the template, a library, and a subchart under the aliases a and b.
// Three files define "who", so the output shows which definition wins. The value "no" is not set.
func umbrellaChart(t *testing.T, template string) *chart.Chart {
	t.Helper()

	return chartOf(t, map[string]string{
		"Chart.yaml": `
apiVersion: v2
name: top
version: 1.0.0
dependencies:
- {name: sub, version: 1.x, alias: a}
- {name: sub, version: 1.x, alias: b}
`,
		"values.yaml": `
m: {k: 1, gone: null}
t: '{{ .Release.Name }}'
---
b: {x: 2}
`,
		"f":                "content",
		"templates/t.yaml": template,
		"templates/_h.tpl": `{{ define "who" }}top{{ end }}`,
		"templates/_z.tpl": `{{ define "who" }}later{{ end }}`,

		"charts/sub/Chart.yaml":  "{apiVersion: v2, name: sub, version: 1.0.0}",
		"charts/sub/values.yaml": "x: 1",
		"charts/sub/templates/s.yaml": `{{ define "who" }}sub{{ end }}{{ include "who" . }}` +
			`{{ .Chart.Name }}{{ .Chart.IsRoot }}{{ .Values }}`,

		"charts/lib/Chart.yaml":        "{apiVersion: v2, name: lib, version: 1.0.0, type: library}",
		"charts/lib/templates/_l.tpl":  `{{ define "lib" }}lib{{ end }}`,
		"charts/lib/templates/no.yaml": `{{ broken`, // Helm ignores the manifests of a library.
	})
}

// compareWithHelm3 checks that two renders of one prepared chart both agree with Helm 3's engine.
func compareWithHelm3(t *testing.T, request Request) {
	t.Helper()

	loaded, data, err := mustPrepare(t, request.Chart).helm3Data(isolate(request))
	if err != nil {
		t.Fatalf("helm3Data() error = %v", err)
	}
	want, helmErr := engine3.Render(loaded, data)

	prepared := mustPrepare(t, request.Chart)
	for range 2 {
		got, err := prepared.execute(t.Context(), isolate(request))
		if (err != nil) != (helmErr != nil) {
			t.Fatalf("our error = %v, Helm 3's error = %v; want both or neither", err, helmErr)
		}
		if diff := cmp.Diff(want, got.Files); err == nil && diff != "" {
			t.Fatalf("rendered files (-Helm 3 +ours):\n%s", diff)
		}
	}
}

// compareWithHelm4 checks that two renders of one prepared chart both agree with Helm 4's loader and engine.
// It returns Helm's error.
func compareWithHelm4(t *testing.T, request Request) error {
	t.Helper()

	var files []*archive.BufferedFile
	for _, file := range request.Chart.Files() {
		files = append(files, &archive.BufferedFile{Name: file.Name, Data: file.Data})
	}
	loaded, err := loader4.LoadFiles(files)
	if err != nil {
		t.Fatalf("LoadFiles() error = %v", err)
	}
	loaded, data, err := mustPrepare(t, request.Chart).helm4Data(isolate(request), loaded)
	if err != nil {
		t.Fatalf("helm4Data() error = %v", err)
	}
	want, helmErr := engine4.Engine{}.RenderWithContext(t.Context(), loaded, data)

	// A chart's test pods have random names, so they cannot be compared.
	isChartTest := func(name, _ string) bool { return strings.Contains(name, "/tests/") }
	maps.DeleteFunc(want, isChartTest)

	prepared := mustPrepare(t, request.Chart)
	for range 2 {
		got, err := prepared.executeHelm4(t.Context(), isolate(request))
		if (err != nil) != (helmErr != nil) {
			t.Fatalf("our error = %v, Helm 4's error = %v; want both or neither", err, helmErr)
		}
		maps.DeleteFunc(got.Files, isChartTest)
		if diff := cmp.Diff(want, got.Files); err == nil && diff != "" {
			t.Fatalf("rendered files (-Helm 4 +ours):\n%s", diff)
		}
	}
	return helmErr
}

// helm4Request returns a request to render a chart as Helm 4 does.
func helm4Request(c *chart.Chart, values map[string]any) Request {
	req := requestFor(c, values)
	req.Helm4 = true
	return req
}

// mustPrepare prepares a chart for repeated renders.
func mustPrepare(t *testing.T, c *chart.Chart) *Prepared {
	t.Helper()
	p, err := Prepare(c)
	if err != nil {
		t.Fatal(err)
	}
	return p
}
