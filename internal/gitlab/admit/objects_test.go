package admit_test

import (
	"context"
	"slices"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	kube "github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const storeTemplate = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec: {containers: [{name: store, image: store, imagePullPolicy: {{ .Values.store.pull }}}]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: {{ .Values.store.size }}}}}}]
`

type withLiveObjects struct {
	build.Facts
	live []*unstructured.Unstructured
}

func (f *withLiveObjects) Live(context.Context, kube.ReleaseKey) ([]*unstructured.Unstructured, error) {
	return f.live, nil
}

func chartsWithStore(t *testing.T) fstest.MapFS {
	t.Helper()
	folder := fstest.MapFS{}
	for _, c := range charts.All() {
		for _, version := range c.Versions() {
			files, err := c.Files(version)
			if err != nil {
				t.Fatal(err)
			}
			delete(files, "values.schema.json")
			files["templates/store.yaml"] = []byte(storeTemplate)
			for name, data := range files {
				folder[c.Name()+version+"/"+name] = &fstest.MapFile{Data: data}
			}
		}
	}
	return folder
}

func TestEveryChartKindIsJudgedByItsObjects(t *testing.T) {
	facts := &withLiveObjects{Facts: build.Facts{Charts: build.Catalogue(t, chartsWithStore(t))}}
	reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)
	for _, resource := range []plan.Object{build.GitLabCore(), build.Siphon(), build.Orbit()} {
		with := func(pull, size string) *unstructured.Unstructured {
			content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
			if err != nil || unstructured.SetNestedStringMap(content, map[string]string{"pull": pull, "size": size}, "spec", "chart", "values", "store") != nil {
				t.Fatalf("set the values: %v", err)
			}
			u := &unstructured.Unstructured{Object: content}
			u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(resource)))
			return u
		}
		review := func(what string, old, next *unstructured.Unstructured, want ...string) admit.Review {
			found, err := reviewer.Review(t.Context(), admit.Request{Old: old, New: next})
			if err != nil || found.Plan.Rendered == nil || !slices.EqualFunc(found.Verdict.Errors(), want, func(f finding.Fault, want string) bool {
				return string(f.Code)+" "+f.Field == want
			}) {
				t.Fatalf("%s of a %s: got %v (%v), want %q", what, next.GetKind(), found.Verdict.Faults, err, want)
			}
			return found
		}
		running, larger, invalid := with("Always", "1Gi"), with("Always", "2Gi"), with("always", "1Gi")
		facts.live = nil
		found := review("an invalid value", nil, invalid, "ObjectInvalid spec.chart.values.store.pull")
		if found.Outcome(true) != (outcome.Continue{}) || found.Outcome(false) == (outcome.Continue{}) {
			t.Errorf("only a running %s may be reconciled despite the finding", invalid.GetKind())
		}
		review("another edit beside it", invalid, with("always", "3Gi"))
		facts.live = review("the first version", nil, running).Plan.Rendered.Objects
		review("a mutable field", running, with("Never", "1Gi"))
		review("a larger claim template", running, larger, "UpdateRefused spec.chart.values.store.size")
		review("the revert", larger, running)
	}
}

// onKubernetes is a cluster of the given version.
type onKubernetes struct {
	build.Facts
	version string
}

func (f onKubernetes) Capabilities(context.Context) (plan.Capabilities, error) {
	return plan.Capabilities{Capabilities: render.BuiltIn(f.version)}, nil
}

func TestTheTablesOfASiphonAreCheckedAsTheyAreApplied(t *testing.T) {
	catalogue := build.Catalogue(t, chartsWithStore(t))
	for _, c := range []struct {
		kubernetes string
		source     v2alpha1.TablesSource
		reported   bool
	}{
		{"v1.30.0", "", false},
		{"v1.34.3", v2alpha1.TablesSourceConfigMap, false},
		{"v1.34.3", v2alpha1.TablesSourceImageVolume, true},
		{"v1.35.0", v2alpha1.TablesSourceImageVolume, false},
	} {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(build.Siphon(func(s *v2alpha1.Siphon) {
			s.Spec.Chart = &v2alpha1.ChartValues{Values: build.Values(`{"store": {"pull": "Always", "size": "1Gi"}}`)}
			if c.source != "" {
				s.Spec.Tables = &v2alpha1.SiphonTables{Source: c.source}
			}
		}))
		if err != nil {
			t.Fatal(err)
		}
		siphon := &unstructured.Unstructured{Object: content}
		siphon.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindSiphon))
		reviewer := build.Reviewer(t, onKubernetes{build.Facts{Charts: catalogue}, c.kubernetes}, render.NewInProcess().Render)
		found, err := reviewer.Review(t.Context(), admit.Request{New: siphon})
		if err != nil || found.Plan.Rendered == nil {
			t.Fatalf("%+v: not rendered: %v (%v)", c, found.Verdict.Faults, err)
		}
		reported := slices.ContainsFunc(found.Verdict.Faults, func(f finding.Fault) bool { return f.Code == finding.ObjectInvalid })
		if reported != c.reported {
			t.Errorf("%+v: got %v", c, found.Verdict.Faults)
		}
	}
}
