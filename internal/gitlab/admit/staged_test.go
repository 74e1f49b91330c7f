package admit_test

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestADryRunIsCheckedAgainOnlyWhereACommitCanChangeTheVerdict(t *testing.T) {
	facts := build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1")), Objects: map[string]plan.Content{
		"ConfigMap values": {Presence: plan.Present, Labels: map[string]string{"operator.gitlab.com/config-source": "true"}, Data: map[string]string{"values.yaml": "{}"}},
	}}
	renders := 0
	r := build.Reviewer(t, facts, func(context.Context, render.Request) (render.Result, error) {
		renders++
		return render.Result{}, &render.Error{Kind: render.Failed, Text: "the chart refuses"}
	})
	core := runningCore(t, "10.4.1", "", "")
	if verdict, err := r.Verdict(t.Context(), core, nil); err != nil || !verdict.Refused() || renders == 0 {
		t.Fatalf("%v, %v after %d renders", verdict, err, renders)
	}
	once := renders
	if verdict, err := r.StagedVerdict(t.Context(), core, nil); err != nil || !verdict.Refused() || renders != 2*once {
		t.Errorf("without references: %v, %v after %d renders, want a refusal after %d", verdict, err, renders-once, once)
	}

	if err := unstructured.SetNestedSlice(core.Object, []any{map[string]any{"kind": "ConfigMap", "name": "values"}}, "spec", "chart", "valuesFrom"); err != nil {
		t.Fatal(err)
	}
	if verdict, err := r.Verdict(t.Context(), core, nil); err != nil || !verdict.Refused() {
		t.Fatalf("the write: %v, %v", verdict, err)
	}
	if verdict, err := r.StagedVerdict(t.Context(), core, nil); err != nil || verdict.Refused() {
		t.Errorf("with a ConfigMap that the commit may change: %v, %v", verdict, err)
	}
}
