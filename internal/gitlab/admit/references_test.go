package admit_test

import (
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const readerTemplate = `apiVersion: v1
kind: ConfigMap
metadata: {name: reader-settings}
data: {mode: live}
---
apiVersion: v1
kind: Pod
metadata: {name: reader}
spec: {containers: [{name: reader, image: reader, envFrom: [{configMapRef: {name: {{ .Values.reader.settings }}}}]}]}
`

func TestEveryChartKindIsWarnedOfABrokenReference(t *testing.T) {
	folder := chartsWithStore(t)
	for name := range folder {
		if path.Base(name) == "store.yaml" {
			folder[name] = &fstest.MapFile{Data: []byte(readerTemplate)}
		}
	}
	reviewer := build.Reviewer(t, build.Facts{Charts: build.Catalogue(t, folder)}, render.NewInProcess().Render)
	for _, resource := range []plan.Object{build.GitLabCore(), build.Siphon(), build.Orbit()} {
		// The cluster may have an object that the render does not.
		for settings, want := range map[string]int{"reader-setings": 1, "made-by-hand": 0} {
			content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
			if err != nil || unstructured.SetNestedField(content, settings, "spec", "chart", "values", "reader", "settings") != nil {
				t.Fatalf("set the values: %v", err)
			}
			u := &unstructured.Unstructured{Object: content}
			u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(resource)))
			found, err := reviewer.Review(t.Context(), admit.Request{New: u})
			got := 0
			for _, f := range found.Verdict.Faults {
				if f.Code == finding.ReferenceMissing && f.Field == "spec.chart.values.reader.settings" && strings.Contains(f.Text(), `did you mean "reader-settings"?`) {
					got++
				}
			}
			if err != nil || got != want || len(found.Verdict.Errors()) > 0 {
				t.Errorf("%s with %s: got %v (%v), want %d warnings at the value and no error", u.GetKind(), settings, found.Verdict.Faults, err, want)
			}
		}
	}
}
