package objects_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const podTemplate = `{{ if .Values.enabled }}
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {team: {{ .Values.team | upper | quote }}}}
spec:
  affinity: {{ toJson .Values.affinity }}
  restartPolicy: {{ if .Values.once }}Once{{ else }}Always{{ end }}
  containers:
  - {name: web, image: {{ required "image is required" .Values.image }}, resources: {{ toJson .Values.resources }}}
{{ end }}`

func TestAnInvalidObjectIsReportedAtTheSecretValueThatCausesIt(t *testing.T) {
	c, err := chart.FromFiles([]chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte("team: shop\nresources: {requests: {memory: 1Gi}}\n")},
		{Name: "templates/pod.yaml", Data: []byte(podTemplate)},
	}, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}

	tests := []struct {
		name    string
		values  string
		wantKey string
	}{
		{
			name:    "a limit below the default request, beside an unused look-alike",
			values:  "resources: {limits: {memory: 1Mi}}, other: {requests: {memory: 1Gi}}",
			wantKey: "resources.limits.memory",
		},
		{
			name:    "a switch that selects an invalid literal",
			values:  "once: true",
			wantKey: "once",
		},
		{
			name:    "a label that the template turns to upper case",
			values:  "team: hunter2 two",
			wantKey: "team",
		},
		{
			name: "an empty list inside a printed map",
			values: "affinity: {nodeAffinity: " +
				"{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}",
			wantKey: "nodeSelectorTerms",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := must(values.Decode([]byte("{enabled: true, image: web, " + tt.values + "}")))
			release := chartcheck.Release{
				Key:          object.ReleaseKey{Name: "web", Namespace: "web"},
				Chart:        c,
				Capabilities: render.BuiltIn("v1.37.2"),
				Effective:    values.Merge(values.ReferenceTree("spec.valuesFrom[0]", "Secret web", true, tree)),
			}

			_, faults, err := release.Render(t.Context(), chartcheck.Tools{Renderer: render.NewInProcess()})
			if err != nil {
				t.Fatalf("Render() error = %v", err)
			}
			if len(faults) != 1 {
				t.Fatalf("findings = %+v, want one", faults)
			}

			// The key of a referenced object stands in parentheses after the reference.
			if got := faults[0].Field; !strings.HasSuffix(got, tt.wantKey+")") {
				t.Errorf("field = %q, want it to name %s", got, tt.wantKey)
			}
			if got := faults[0].Text(); strings.Contains(got, "HUNTER2") {
				t.Errorf("finding = %q, want it not to reveal the Secret's value", got)
			}
		})
	}
}
