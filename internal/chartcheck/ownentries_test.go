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

// podRelease returns a release of a chart that has one template for each of its pods.
func podRelease(t *testing.T, pods int, valuesText string) chartcheck.Release {
	t.Helper()
	files := []chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte("{logZone: UTC, zone: UTC, cacheSize: small, size: small}")},
	}
	for i := range pods {
		name := "pod" + strconv.Itoa(i)
		files = append(files, chart.File{Name: "templates/" + name + ".yaml", Data: []byte(strings.Replace(podTemplate, "NAME", name, 1))})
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

func TestTheAdviceForARepeatedEntryKeepsItsValue(t *testing.T) {
	for mistake, entry := range map[string]values.Path{
		"env: {TZ: mine}":                       {"spec", "containers", "0", "env", "0", "value"},
		"annotations: {example.com/size: mine}": {"metadata", "annotations", "example.com/size"},
	} {
		tools := build.Tools(render.Render)
		_, faults, err := podRelease(t, 2, mistake).Render(t.Context(), tools)
		if err != nil || len(faults) != 1 {
			t.Fatalf("%s: got %v, %v", mistake, faults, err)
		}
		advised := regexp.MustCompile(`put its value into (\w+)`).FindStringSubmatch(faults[0].RemedyText())
		if advised == nil {
			t.Fatalf("%s: no key in %q", mistake, faults[0].Text())
		}

		rendered, faults, err := podRelease(t, 2, advised[1]+": mine").Render(t.Context(), tools)
		if err != nil || len(faults) > 0 {
			t.Fatalf("%s: the advice gives %v, %v", mistake, faults, err)
		}
		if got := values.At(rendered.Objects[0].Object, entry...); got != "mine" {
			t.Errorf("%s: the entry is %v", mistake, got)
		}
	}
}

func TestOneMistakeIsOneErrorWithoutTimeToTraceIt(t *testing.T) {
	const pods = 20
	expired, cancel := context.WithCancel(t.Context())
	cancel()

	// Only a render can show that the key in lower case is the cause.
	for mistake, field := range map[string]string{"env: {TZ: mine}": "values.env.TZ", "env: {tz: mine}": "spec"} {
		release := podRelease(t, pods, mistake)
		rendered, err := render.Render(t.Context(), release.Request())
		if err != nil {
			t.Fatal(err)
		}

		faults := release.CheckObjects(expired, build.Tools(render.Render), rendered, func(obj *unstructured.Unstructured) []objectcheck.Problem {
			return objectcheck.Check(t.Context(), obj, release.ObjectTarget())
		})
		if len(faults) != 1 || faults[0].Field != field || faults[0].Others != pods-1 {
			t.Errorf("%s: want one error at %s for %d pods, got %v", mistake, field, pods, faults)
		}
	}
}
