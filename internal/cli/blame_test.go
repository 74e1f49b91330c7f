package cli_test

import "testing"

func TestInvalidYAMLIsNotBlamedOnValuesThatOnlyMoveIt(t *testing.T) {
	files := webChart().with(appsIn("prod", "")).with(tree{
		"web/values.yaml": "labels: {a: b}\nnote: a\nbroken: false\n",
		"web/templates/all.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  labels: {{- toYaml .Values.labels | nindent 4 }}\n" +
			"data:\n  note: {{ .Values.note }}\n{{- if .Values.broken }}\n wrong: indentation\n{{- end }}\n",
	})
	for settings, field := range map[string]string{"broken: true": "broken", "note: 'a: b'": "note"} {
		files["apps/release.yaml"] = webRelease("values: {labels: {c: d, e: f, g: h}, " + settings + "}")
		files.expect(t, "validate .", 1, `spec.values.`+field+`: invalid YAML`, `!spec.values.labels`)
	}
}

func TestATemplateIsBlamedWhereItStartsAValue(t *testing.T) {
	files := tree{"a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  url: https://{{ .host }}/x\n  host: {{ .host }}\n"}
	files.expect(t, "validate a.yaml", 1, `^a.yaml:6:.*starts a template`)
}
