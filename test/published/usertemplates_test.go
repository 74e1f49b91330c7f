//go:build bridge

package published_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
)

// These tests put templates into the values. Helm's render is the judge of which keys they read.

// waysToReadKey are templates that read cache.KEY, which the chart does not declare.
func waysToReadKey() []string {
	return []string{
		`{{ .Values.cache.KEY }}`,
		`{{ with .Values.cache }}{{ .KEY }}{{ end }}`,
		`{{ $cache := $.Values.cache }}{{ $cache.KEY }}`,
		`{{ index .Values "cache" "KEY" }}`,
		`{{ dig "KEY" "none" .Values.cache }}`,
		`{{ index .Values.cache (lower (upper (toString "KEY"))) }}`,
		`{{ index .Values.cache (trimPrefix "my" "myKEY") }}`,
		`{{ index .Values.cache .Values.selected }}`,
		`{{ toYaml .Values.cache }}`,
		`{{ range $key, $value := .Values.cache }}{{ $key }}={{ $value }}{{ end }}`,
		`{{ include "app.KEY" . }}`,
		`{{ template "app.KEY" $ }}`,
		`{{ include "app.print" .Values.cache }}`,
		`{{ include (printf "%s.KEY" .Chart.Name) . }}`,
		`{{ tpl "{{ .Values.cache.KEY }}" . }}`,
	}
}

func TestATemplateInTheValuesHidesOnlyTheKeysThatItReads(t *testing.T) {
	bench := newFolderBench(t, writeChartWithTemplateValue(t))
	ways := waysToReadKey()

	for seed := range uint64(len(ways)) {
		random := rand.New(rand.NewPCG(seed, 0))
		key := []string{"server", "port", "zone"}[random.IntN(3)]
		read := strings.ReplaceAll(ways[seed], "KEY", key)
		wrongKey := []string{"enabled", "threads", key}[random.IntN(3)]

		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			valuesYAML := func(isOn bool, cacheValue, metricsValue string) []byte {
				return encodeValues(t, map[string]any{
					"selected": key,
					"cache":    map[string]any{"enabled": isOn, key: cacheValue},
					"metrics":  map[string]any{wrongKey: metricsValue},
					"settings": "{{ if .Values.cache.enabled }}" + read + "{{ end }}",
					"notes":    "threads for {{ .Values.selected }}",
				})
			}
			original := bench.helmResult(t, valuesYAML(true, "a", "a"))
			if original.refusal != "" || original == bench.helmResult(t, valuesYAML(true, "b", "a")) {
				t.Fatalf("Helm's result for %s = %+v, want cache.%s to have an effect", read, original, key)
			}
			if original != bench.helmResult(t, valuesYAML(true, "a", "b")) {
				t.Fatalf("metrics.%s has an effect, want none", wrongKey)
			}

			// With the switch off, no render can clear the key that the template reads.
			got := bench.unknownFields(t, valuesYAML(false, "a", "a"))

			if slices.Contains(got, "cache."+key) {
				t.Errorf("unknown keys with %s = %q, want no cache.%s", read, got, key)
			}
			if !isHardToFollow(read, wrongKey) && !slices.Contains(got, "metrics."+wrongKey) {
				t.Errorf("unknown keys with %s = %q, want metrics.%s", read, got, wrongKey)
			}
		})
	}
}

// isHardToFollow reports whether a template builds a name or another template, and the key occurs in its text.
func isHardToFollow(read, key string) bool {
	buildsText := slices.ContainsFunc([]string{"trimPrefix", "printf", "tpl"}, func(function string) bool {
		return strings.Contains(read, function)
	})
	return buildsText && (key == "enabled" || strings.Contains(read, key))
}

func TestKeysAreNotReportedIfATemplateReadsThemFromAnotherDot(t *testing.T) {
	bench := newFolderBench(t, writeChartWithTemplateValue(t))

	tests := []struct {
		name   string
		values string
		read   string
	}{
		{name: "a map as the dot", values: `{cache: {zone: %s}, withCacheAsDot: %q}`, read: ".zone"},
		{name: "a map as the values", values: `{cache: {zone: %s}, withCacheAsValues: %q}`, read: ".Values.zone"},
		{name: "a subchart's own value", values: `worker: {zone: %s, settings: %q}`, read: ".Values.zone"},
		{name: "a subchart's map", values: `worker: {pool: {zone: %s}, settings: %q}`, read: "toYaml .Values.pool"},
		{name: "a global value", values: `{global: {zone: %s}, worker: {settings: %q}}`, read: ".Values.global.zone"},
		{name: "a global template", values: `{worker: {zone: %s}, global: {settings: %q}}`, read: ".Values.zone"},
		{
			name:   "through Subcharts",
			values: `{worker: {zone: %s}, settings: %q}`,
			read:   ".Subcharts.worker.Values.zone",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			valuesYAML := func(isOn bool, zone string) []byte {
				return fmt.Appendf(nil, tt.values, zone, fmt.Sprintf("{{ if %t }}{{ %s }}{{ end }}", isOn, tt.read))
			}
			original := bench.helmResult(t, valuesYAML(true, "a"))
			if original.refusal != "" || original == bench.helmResult(t, valuesYAML(true, "b")) {
				t.Fatalf("Helm's result = %+v, want the value to have an effect", original)
			}

			if got := bench.unknownFields(t, valuesYAML(false, "a")); len(got) > 0 {
				t.Errorf("unknown keys = %q, want none", got)
			}
		})
	}
}

func TestTheAdviceForAKeyBesideATemplateTakesEffect(t *testing.T) {
	bench := newFolderBench(t, writeChartWithTemplateValue(t))
	const valuesYAML = `{metrics: {%s: false}, settings: "{{ if .Values.cache.enabled }}on{{ end }}"}`
	wrong := fmt.Sprintf(valuesYAML, "enabled")

	if got, want := bench.onlyFinding(t, wrong).Remedy, `did you mean "install"?`; got != want {
		t.Fatalf("remedy = %q, want %q", got, want)
	}

	corrected := fmt.Appendf(nil, valuesYAML, "install")
	if bench.helmResult(t, corrected) == bench.helmResult(t, []byte(wrong)) {
		t.Errorf("Helm renders the same for %s, want a change", corrected)
	}
	if got := bench.unknownFields(t, corrected); len(got) > 0 {
		t.Errorf("unknown keys = %q, want none", got)
	}
}

func TestBracesForAnotherProgramHideNoKey(t *testing.T) {
	bench := newFolderBench(t, writeChartWithTemplateValue(t))
	const valuesYAML = `{metrics: {threads: %d}, unevaluated: %q}`

	texts := []string{
		"{{ $labels.pod }} has too many threads",
		"{{ $labels.threads }} is too high",
		"threads of {{ .Labels.job }} and threads of {{ .Labels.instance }}",
		`threads: {{ printf "}}" .Alerts }}`,
	}
	for _, text := range texts {
		t.Run(text, func(t *testing.T) {
			written := fmt.Appendf(nil, valuesYAML, 1, text)
			if bench.helmResult(t, written) != bench.helmResult(t, fmt.Appendf(nil, valuesYAML, 2, text)) {
				t.Fatal("metrics.threads has an effect, want none")
			}

			if got := bench.unknownFields(t, written); !slices.Contains(got, "metrics.threads") {
				t.Errorf("unknown keys = %q, want metrics.threads", got)
			}
		})
	}
}

// unknownFields returns the keys that get the warning UnknownValue.
func (b chartBench) unknownFields(t *testing.T, valuesYAML []byte) []string {
	t.Helper()
	var fields []string
	for _, found := range b.validate(t, valuesYAML) {
		if found.Code == "UnknownValue" {
			fields = append(fields, found.Field)
		}
	}
	return fields
}

// writeChartWithTemplateValue returns the folder of a chart that evaluates values with tpl, as does its subchart.
func writeChartWithTemplateValue(t *testing.T) string {
	t.Helper()
	files := map[string]string{
		chartutil.ChartfileName: "{apiVersion: v2, name: app, version: 1.0.0}",
		chartutil.ValuesfileName: `
cache: {enabled: true}
metrics: {install: true}
global: {settings: ""}
selected: ""
settings: ""
notes: ""
withCacheAsDot: ""
withCacheAsValues: ""
`,
		"templates/_helpers.tpl": `
{{ define "app.server" }}{{ .Values.cache.server }}{{ end }}
{{ define "app.port" }}{{ .Values.cache.port }}{{ end }}
{{ define "app.zone" }}{{ .Values.cache.zone }}{{ end }}
{{ define "app.print" }}{{ toJson . }}{{ end }}
`,
		"templates/settings.yaml": `
apiVersion: v1
kind: ConfigMap
metadata: {name: app}
data:
  cache: {{ quote .Values.cache.enabled }}
  metrics: {{ quote .Values.metrics.install }}
  settings: {{ tpl .Values.settings . | quote }}
  notes: {{ tpl .Values.notes . | quote }}
  dot: {{ tpl .Values.withCacheAsDot .Values.cache | quote }}
  values: {{ tpl .Values.withCacheAsValues (dict "Values" .Values.cache) | quote }}
`,
		"charts/worker/Chart.yaml":  "{apiVersion: v2, name: worker, version: 1.0.0}",
		"charts/worker/values.yaml": `settings: ""`,
		"charts/worker/templates/settings.yaml": `
apiVersion: v1
kind: ConfigMap
metadata: {name: worker}
data:
  own: {{ tpl .Values.settings . | quote }}
  global: {{ tpl .Values.global.settings . | quote }}
`,
	}

	folder := t.TempDir()
	for name, text := range files {
		writeFile(t, folder, name, []byte(text))
	}
	return folder
}
