package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestBumps(t *testing.T) {
	expectExactly(t, map[string]outcome{
		"value moved": {Bumped(Flux(ConfigMap("a: '{{ .Values.<<|server.>>port }}'"), "values: {port: 81}"), "<<port: 80|server: {port: 80}>>"),
			"warning ValueDropped", "probably server.port"},
		"value lost its default": {Bumped(Flux(ConfigMap("a: '{{ default 81 .Values.port }}'"), "values: {port: 81}"), "<<port: 80|{}>>"), "", ""},
		"own default changed":    {Bumped(Flux(ConfigMap("a: '{{ .Values.port }}'"), ""), "port: <<80|81>>\nidle: <<1|2>>"), "", ""},
		"default changed": {Flux("", "").With(Files{
			"charts/web/Chart.yaml":                   "apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: db, version: <<1.0.0|2.0.0>>}]\n",
			"charts/web/charts/db/Chart.yaml":         "apiVersion: v2\nname: db\nversion: <<1.0.0|2.0.0>>\n",
			"charts/web/charts/db/values.yaml":        "port: <<80|81>>\nidle: <<1|2>>",
			"charts/web/charts/db/templates/all.yaml": ConfigMap("a: '{{ .Values.port }}'"),
		}), "warning DefaultChanged", "uses: db.port (80 -> 81);"},
		"default overridden": {Bumped(Flux(ConfigMap("a: '{{ .Values.port }}'"), "values: {port: 1}"), "port: <<80|81>>"), "", ""},
		"downgrade":          {Flux("", "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.<<10|9>>.0\n"}), "warning ChartDowngrade", "Chart.yaml:3"},
		"CRDs replaced":      {Flux("", "upgrade: {crds: CreateReplace}").With(Files{"charts/web/crds/a.yaml": CRD("example.com", "<<|a: {type: string}>>")}), "", ""},
	})
}

// The templates decide which values get a trial render. In each case they name the last key as often as before.
func TestAValueBelowARenamedMapIsDropped(t *testing.T) {
	const port = "{{ .Values.<<web|server>>.port }}"
	cases := map[string]outcome{}
	for name, text := range map[string]string{
		"read by its path":        port,
		"read in a with block":    "{{ with .Values.<<web|server>> }}{{ .port }}{{ end }}",
		"read through a variable": "{{ $own := .Values.<<web|server>> }}{{ $own.port }}",
		"printed with its map":    "{{ toJson .Values.<<web|server>> }}",
		"still read by idle code": port + "{{ if .Values.legacy }}{{ .Values.web.port }}{{ end }}",
		"still printed by idle code": "{{ toJson .Values.<<web|server>> }}" +
			"{{ if .Values.legacy }}{{ toJson .Values.web }}{{ end }}",
		"behind another switch": "{{ if .Values.<<web|server>>.enabled }}{{ .Values.web.port }}{{ end }}",
	} {
		release := Flux(ConfigMap("a: '"+text+"'"), "values: {web: {port: 81}}")
		files := Bumped(release, "{web: {port: 80, enabled: true}, server: {port: 80}}")
		cases[name] = outcome{files, "warning ValueDropped", "web.port"}
	}

	expectOutcomes(t, cases)
}
