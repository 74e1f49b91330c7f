package admit_test

import (
	"context"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// StagedVerdict answers the dry run of a GitOps controller, whose commit may also change the referenced ConfigMaps.
func TestStagedVerdictToleratesAFailedRenderOnlyWithValuesFrom(t *testing.T) {
	facts := build.Facts{
		Charts: gitlabCharts(t, "10.4.1"),
		Objects: map[string]plan.Content{
			"ConfigMap values": {
				Presence: plan.Present,
				Labels:   map[string]string{"operator.gitlab.com/config-source": "true"},
				Data:     map[string]string{"values.yaml": "{}"},
			},
		},
	}
	renders := 0
	reviewer := build.Reviewer(t, facts, func(context.Context, render.Request) (render.Result, error) {
		renders++
		return render.Result{}, &render.Error{Kind: render.Failed, Text: "the chart refuses"}
	})

	t.Run("refuses inline values with no more renders than a write", func(t *testing.T) {
		core := runningCore(t, "10.4.1", "", "")
		requireWriteRefused(t, reviewer, core)
		rendersOfWrite := renders
		if rendersOfWrite == 0 {
			t.Fatal("the write was refused without a render")
		}

		verdict, err := reviewer.StagedVerdict(t.Context(), core, nil)
		if err != nil {
			t.Fatalf("StagedVerdict() error = %v", err)
		}

		if !verdict.Refused() {
			t.Errorf("StagedVerdict() = %v, want a refusal", verdict)
		}
		if got := renders - rendersOfWrite; got != rendersOfWrite {
			t.Errorf("renders = %d, want %d as for the write", got, rendersOfWrite)
		}
	})

	t.Run("admits values from a ConfigMap that the commit may correct", func(t *testing.T) {
		core := runningCore(t, "10.4.1", "", "")
		valuesFrom := []any{map[string]any{"kind": "ConfigMap", "name": "values"}}
		if err := unstructured.SetNestedSlice(core.Object, valuesFrom, "spec", "chart", "valuesFrom"); err != nil {
			t.Fatalf("setting valuesFrom: %v", err)
		}
		requireWriteRefused(t, reviewer, core)

		verdict, err := reviewer.StagedVerdict(t.Context(), core, nil)
		if err != nil {
			t.Fatalf("StagedVerdict() error = %v", err)
		}

		if verdict.Refused() {
			t.Errorf("StagedVerdict() = %v, want no refusal", verdict)
		}
	})
}

// The commit may move the size into the ConfigMap, so the inline switch that creates the StatefulSet is not to blame.
func TestStagedVerdictPassesARemovedSizeBesideAnOldSwitch(t *testing.T) {
	template := "{{ if (.Values.store).enabled }}\n" +
		strings.Replace(storeTemplate, ".Values.store.size", `.Values.store.size | default "1Gi"`, 1) + "{{ end }}"
	facts := &withLiveObjects{
		Charts: chartsWithTemplate(t, template),
		Objects: map[string]plan.Content{"ConfigMap values": {
			Presence: plan.Present,
			Labels:   map[string]string{"operator.gitlab.com/config-source": "true"},
			Data:     map[string]string{"values.yaml": "{}"},
		}}}
	reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

	core := toUnstructured(t, build.GitLabCore())
	valuesFrom := []any{map[string]any{"kind": "ConfigMap", "name": "values"}}
	if err := unstructured.SetNestedSlice(core.Object, valuesFrom, "spec", "chart", "valuesFrom"); err != nil {
		t.Fatalf("setting valuesFrom: %v", err)
	}
	withoutSize := withValue(t, core, []string{"store"}, map[string]any{"enabled": true, "pull": "Always"})
	stored := withValue(t, withoutSize, []string{"store", "size"}, "5Gi")
	facts.live = mustReview(t, reviewer, admit.Request{New: stored}).Plan.Rendered.Objects

	write := mustReview(t, reviewer, admit.Request{New: withoutSize, Old: stored})
	requireErrors(t, write, "UpdateRefused spec")

	verdict, err := reviewer.StagedVerdict(t.Context(), withoutSize, stored)
	if err != nil {
		t.Fatalf("StagedVerdict() error = %v", err)
	}
	if verdict.Refused() {
		t.Errorf("StagedVerdict() = %v, want no refusal", verdict)
	}
}

// requireWriteRefused ends the test unless a real creation of the resource is refused.
func requireWriteRefused(t *testing.T, reviewer *admit.Reviewer, core *unstructured.Unstructured) {
	t.Helper()

	verdict, err := reviewer.Verdict(t.Context(), core, nil)
	if err != nil {
		t.Fatalf("Verdict() error = %v", err)
	}
	if !verdict.Refused() {
		t.Fatalf("Verdict() = %v, want a refusal", verdict)
	}
}
