package chartcheck_test

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// podTemplate sets an annotation and a variable of its own, which the user's annotations and env can repeat.
const podTemplate = `apiVersion: v1
kind: Pod
metadata:
  name: NAME
  annotations:
    example.com/size: {{ .Values.size | quote }}
    {{- range $key, $value := .Values.annotations }}
    {{ $key }}: {{ $value }}
    {{- end }}
spec:
  containers:
    - name: main
      image: web
      env:
        - {name: TZ, value: {{ .Values.zone | quote }}}
        {{- range $key, $value := .Values.env }}
        - {name: {{ upper $key }}, value: {{ $value }}}
        {{- end }}
`

func TestTheAdviceForARepeatedEntryKeepsItsValue(t *testing.T) {
	advisedKey := regexp.MustCompile(`put its value into (\w+)`)
	tests := []struct {
		name      string
		values    string
		pathInPod values.Path
	}{
		{
			name:      "an environment variable",
			values:    "env: {TZ: mine}",
			pathInPod: values.Path{"spec", "containers", "0", "env", "0", "value"},
		},
		{
			name:      "an annotation",
			values:    "annotations: {example.com/size: mine}",
			pathInPod: values.Path{"metadata", "annotations", "example.com/size"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tools := build.Tools(render.Render)
			_, faults, err := podRelease(t, 2, tt.values).Render(t.Context(), tools)
			if err != nil {
				t.Fatalf("Render() error = %v", err)
			}
			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", faults)
			}
			advised := advisedKey.FindStringSubmatch(faults[0].RemedyText())
			if advised == nil {
				t.Fatalf("remedy = %q, want it to match %q", faults[0].RemedyText(), advisedKey)
			}

			rendered, faults, err := podRelease(t, 2, advised[1]+": mine").Render(t.Context(), tools)
			if err != nil {
				t.Fatalf("Render() after the advice: error = %v", err)
			}
			if len(faults) > 0 {
				t.Errorf("findings after the advice = %v, want none", faults)
			}
			if got := values.At(rendered.Objects[0].Object, tt.pathInPod...); got != "mine" {
				t.Errorf("%s after the advice = %v, want mine", tt.pathInPod, got)
			}
		})
	}
}

func TestARepeatedEntryInManyPodsIsOneFindingEvenAfterTheDeadline(t *testing.T) {
	const pods = 20
	expired, cancel := context.WithCancel(t.Context())
	cancel()

	tests := []struct{ name, values, wantField string }{
		{name: "at the key if it is spelled like the variable", values: "env: {TZ: mine}", wantField: "values.env.TZ"},
		{name: "at the spec if only another render could find the key", values: "env: {tz: mine}", wantField: "spec"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := podRelease(t, pods, tt.values)
			rendered, err := render.Render(t.Context(), release.Request())
			if err != nil {
				t.Fatal(err)
			}
			check := func(obj *unstructured.Unstructured) []objectcheck.Problem {
				return objectcheck.Check(t.Context(), obj, release.ObjectTarget())
			}

			faults := release.CheckObjects(expired, build.Tools(render.Render), rendered, check)

			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", faults)
			}
			if got := faults[0].Field; got != tt.wantField {
				t.Errorf("field = %s, want %s", got, tt.wantField)
			}
			if got := faults[0].Others; got != pods-1 {
				t.Errorf("other objects with the finding = %d, want %d", got, pods-1)
			}
		})
	}
}

// podRelease returns a release of a chart that has one template for each of its pods.
func podRelease(t *testing.T, pods int, valuesText string) chartcheck.Release {
	t.Helper()
	files := []chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte("{logZone: UTC, zone: UTC, cacheSize: small, size: small}")},
	}
	for i := range pods {
		name := "pod" + strconv.Itoa(i)
		template := strings.Replace(podTemplate, "NAME", name, 1)
		files = append(files, chart.File{Name: "templates/" + name + ".yaml", Data: []byte(template)})
	}
	podChart, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	written, err := values.Decode([]byte(valuesText))
	if err != nil {
		t.Fatal(err)
	}

	return chartcheck.Release{
		Key:          object.ReleaseKey{Namespace: "apps", Name: "web"},
		Chart:        podChart,
		Effective:    values.Merge(values.Tree(values.FreeForm, "values", written)),
		Capabilities: render.Capabilities{KubeVersion: "1.34.0", APIVersions: []string{"v1"}},
		Fields:       chartcheck.Fields{Spec: "spec"},
	}
}
