//go:build bridge

package published_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// gate is the check that all doors make, for a GitLabCore with values of a file.
type gate struct {
	t        *testing.T
	reviewer *admit.Reviewer
	version  string
}

// verdict is its word on one set of values.
type verdict struct {
	faults []finding.Fault
	plan   plan.Plan
	values map[string]any // with what the resource's fields lead to
}

func newGate(t *testing.T, archive string) *gate {
	t.Helper()
	content, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	catalogue := build.Catalogue(t, fstest.MapFS{filepath.Base(archive): &fstest.MapFile{Data: content}})
	versions, _ := catalogue.Versions("gitlab")
	if len(versions) != 1 {
		t.Fatalf("%s holds no chart named gitlab", archive)
	}
	opened, err := catalogue.Open(chart.Ref{Name: "gitlab", Version: versions[0]})
	if err != nil {
		t.Fatal(err)
	}
	prepared, err := render.Prepare(opened)
	if err != nil {
		t.Fatal(err)
	}
	return &gate{t: t, version: versions[0], reviewer: build.Reviewer(t, build.Facts{Charts: catalogue}, prepared.Render)}
}

func (g *gate) verdict(values map[string]any) verdict { return g.review(values, false) }

// effective returns values with what the resource's fields lead to.
func (g *gate) effective(values map[string]any) map[string]any { return g.review(values, true).values }

func (g *gate) review(values map[string]any, noRender bool) verdict {
	raw, err := json.Marshal(values)
	if err != nil {
		g.t.Fatal(err)
	}
	core := &v2alpha1.GitLabCore{
		TypeMeta:   metav1.TypeMeta{APIVersion: v2alpha1.GroupVersion.String(), Kind: v2alpha1.KindGitLabCore},
		ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "gitlab"},
		Spec: v2alpha1.GitLabCoreSpec{
			Version: v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: g.version},
			Chart:   &v2alpha1.Chart{Values: &apiextensionsv1.JSON{Raw: raw}},
		},
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(core)
	if err != nil {
		g.t.Fatal(err)
	}
	review, err := g.reviewer.Review(g.t.Context(), admit.Request{New: &unstructured.Unstructured{Object: content}, Strict: true, NoRender: noRender})
	if err != nil {
		g.t.Fatal(err)
	}
	return verdict{faults: review.Verdict.Faults, plan: review.Plan, values: review.Plan.Effective.Values()}
}

func (v verdict) refused() bool { return finding.Verdict{Faults: v.faults}.Refused() }
