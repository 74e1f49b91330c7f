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

func TestFindingsStandAtTheirCause(t *testing.T) {
	c, err := chart.FromFiles([]chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte("team: shop\nresources: {requests: {memory: 1Gi}}\n")},
		{Name: "templates/pod.yaml", Data: []byte(podTemplate)},
	}, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	for written, want := range map[string]string{
		"resources: {limits: {memory: 1Mi}}, other: {requests: {memory: 1Gi}}": "resources.limits.memory",
		"once: true":        "once",
		"team: hunter2 two": "team",
		"affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}": "nodeSelectorTerms",
	} {
		tree, err := values.Decode([]byte("{enabled: true, image: web, " + written + "}"))
		if err != nil {
			t.Fatal(err)
		}
		release := chartcheck.Release{
			Key: object.ReleaseKey{Name: "web", Namespace: "web"}, Chart: c, Capabilities: render.BuiltIn("v1.37.2"),
			Effective: values.Merge(values.ReferenceTree("spec.valuesFrom[0]", "Secret web", true, tree)),
		}
		_, faults, err := release.Render(t.Context(), chartcheck.Tools{Renderer: render.NewInProcess()})
		if err != nil || len(faults) != 1 || !strings.HasSuffix(faults[0].Field, want+")") || strings.Contains(faults[0].Text(), "HUNTER2") {
			t.Errorf("%s: want one finding at %s without the secret, got %+v, %v", written, want, faults, err)
		}
	}
}
