package admit_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// listsTemplate reads the items of customCAs and peers by name, and prints the items of rules and routes whole.
const listsTemplate = `apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  authorities: "{{ range .Values.customCAs }}{{ .secret }} {{ .configMap }} {{ .keys }}{{ end }}"
  peers: "{{ range .Values.peers }}{{ .host }}{{ end }}"
  ports: "{{ range .Values.rules }}{{ .port }}{{ end }}"
  rules: {{ toJson .Values.rules | quote }}
  paths: "{{ range .Values.routes }}{{ .path }}{{ end }}"
  routes: {{ toJson .Values.routes | quote }}
`

const closedPeersSchema = `{
  "properties": {"peers": {"items": {"properties": {"host": {}}, "additionalProperties": false}}}
}`

func TestReviewChecksTheKeysOfListItemsWithOneRender(t *testing.T) {
	const chartYAML = "{apiVersion: v2, name: gitlab, version: 10.4.1, appVersion: v19.4.1}"
	catalogue := build.Catalogue(t, fstest.MapFS{
		"gitlab/Chart.yaml":              {Data: []byte(chartYAML)},
		"gitlab/values.yaml":             {Data: []byte("{customCAs: [], rules: [], routes: [{path: /}]}")},
		"gitlab/values.schema.json":      {Data: []byte(closedPeersSchema)},
		"gitlab/templates/settings.yaml": {Data: []byte(listsTemplate)},
	})

	tests := []struct {
		name         string
		values       string
		wantWarnings []string
	}{
		{
			name:         "warns of a longer name",
			values:       "customCAs: [{secretName: ca}]",
			wantWarnings: []string{`customCAs[0].secretName: did you mean "secret"?`},
		},
		{
			name:         "warns of a misspelled key in a later item",
			values:       "customCAs: [{secret: ca}, {configmap: ca}]",
			wantWarnings: []string{`customCAs[1].configmap: did you mean "configMap"?`},
		},
		{
			name:         "warns of a near miss in a printed list that has default items",
			values:       "routes: [{paths: /api}]",
			wantWarnings: []string{`routes[0].paths: did you mean "path"?`},
		},
		{
			name:   "accepts another key in a printed list that has default items",
			values: "routes: [{weight: 1}]",
		},
		{
			name:   "accepts the keys that the template reads",
			values: "customCAs: [{configMap: ca, keys: [root.crt]}]",
		},
		{
			name:   "accepts the label of an item",
			values: "customCAs: [{name: company, secret: ca}]",
		},
		{
			name:   "accepts a similar key of an item that is printed",
			values: "rules: [{port: 1, ports: [2]}]",
		},
		{
			name:   "does not repeat a schema violation",
			values: "peers: [{hots: a}]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			renders := 0
			reviewer := build.Reviewer(t, build.Facts{Offline: true, Charts: catalogue}, countingRenderer(&renders))

			review := mustReview(t, reviewer, admit.Request{New: coreWithValues(t, tt.values)})

			if got := unknownKeysWithRemedies(review.Verdict); !slices.Equal(got, tt.wantWarnings) {
				t.Errorf("warnings = %q, want %q", got, tt.wantWarnings)
			}
			if renders > 1 {
				t.Errorf("renders = %d, want at most 1", renders)
			}
		})
	}
}

// unknownKeysWithRemedies returns "key: remedy" for each finding of an unknown key.
func unknownKeysWithRemedies(verdict finding.Verdict) []string {
	var warnings []string
	for _, fault := range verdict.Faults {
		if fault.Code == finding.UnknownValue {
			warnings = append(warnings, strings.TrimPrefix(fault.Field, "spec.chart.values.")+": "+fault.Remedy)
		}
	}
	return warnings
}
