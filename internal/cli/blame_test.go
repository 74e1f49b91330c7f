package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The labels add lines to the rendered text, which moves the syntax error, but does not cause it.
func TestInvalidYAMLIsNotBlamedOnValuesThatOnlyMoveIt(t *testing.T) {
	files := webChart().with(fluxApplyingApps("prod")).with(repoFiles{
		"web/values.yaml": "labels: {a: b}\nnote: a\nbroken: false\n",
		"web/templates/all.yaml": `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  labels: {{- toYaml .Values.labels | nindent 4 }}
data:
  note: {{ .Values.note }}
{{- if .Values.broken }}
 wrong: indentation
{{- end }}
`,
	})

	tests := []struct {
		name       string
		values     string
		wantBlamed string
	}{
		{
			name:       "blames the switch that enables a misindented line",
			values:     "broken: true",
			wantBlamed: "broken",
		},
		{name: "blames the value that is printed without quotes", values: "note: 'a: b'", wantBlamed: "note"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files["apps/release.yaml"] = webHelmRelease("values: {labels: {c: d, e: f, g: h}, " + tt.values + "}")

			files.expectRun(t, "validate .", cli.ExitFaults,
				matches(`spec.values.`+tt.wantBlamed+`: invalid YAML`),
				doesNotMatch(`spec.values.labels`),
			)
		})
	}
}

// Braces inside a value (line 5) are valid YAML. At the start of a value (line 6), they are not.
func TestATemplateIsBlamedWhereItStartsAValue(t *testing.T) {
	files := repoFiles{"a.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data:
  url: https://{{ .host }}/x
  host: {{ .host }}
`}
	files.expectRun(t, "validate a.yaml", cli.ExitFaults, matches(`^a.yaml:6:.*starts a template`))
}

// Three Applications of two charts read shared.txt. Neither chart knows the key region.
// The findings of all releases about one line are printed as one.
func TestOneWrittenKeyGivesOneFinding(t *testing.T) {
	const shared = "{valueFiles: [/shared.txt]}"
	files := webChart().with(repoFiles{
		"db/Chart.yaml":          "apiVersion: v2\nname: db\nversion: 1.0.0\n",
		"db/values.yaml":         "size: 1",
		"db/templates/NOTES.txt": "{{ .Values.size }}",
		"apps.yaml": argoApp{name: "a", helm: shared}.yaml() + "---\n" +
			argoApp{name: "b", helm: shared}.yaml() + "---\n" +
			argoApp{name: "c", path: "db", helm: shared}.yaml(),
		"shared.txt": "replicas: 2\nsize: 2\nregion: north\n",
	})

	files.expectRun(t, "validate --all-warnings .", cli.ExitOK,
		matches(`^shared.txt:3:1: .*also in Application argocd/b, Application argocd/c`),
		matches("^3 passed, 0 failed, 1 warning,"),
	)

	// An error is printed once too, but JSON has it for each release.
	files["shared.txt"] = "replicas: many" // The chart web of a and b needs an integer.
	const oneErrorThenSummary = `\A.*also in Application argocd/b\).*\n1 passed, 2 failed`
	const errorForAThenB = `(?s)SchemaViolation.*"name": "b".*SchemaViolation`
	files.expectRun(t, "validate .", cli.ExitFaults,
		matches(oneErrorThenSummary),
	)
	files.expectRun(t, "validate -o json .", cli.ExitFaults,
		matches(errorForAThenB),
	)
}
