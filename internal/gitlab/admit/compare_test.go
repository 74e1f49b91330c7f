package admit_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// doorTemplate reads door.host in chart 10.3.0, and entrance.host in chart 10.4.1. The later chart also refuses the
// key bell and requires the key mat, and the earlier chart refuses the key porch.
const doorTemplate = `{{ $isNew := eq .Chart.Version "10.4.1" }}
{{ if and $isNew .Values.bell }}{{ fail "bell is removed" }}{{ end }}
{{ if and (not $isNew) .Values.porch }}{{ fail "porch is unknown" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Values.doorName | default "door" }}}
data:
  host: {{ (ternary .Values.entrance .Values.door $isNew).host | default "none" }}
  {{ if $isNew }}mat: {{ required "mat is required" .Values.mat | quote }}{{ end }}
`

// editOf returns an edit of the values in a Secret, while chart 10.3.0 runs and chart 10.4.1 is requested.
func editOf(t *testing.T, appliedValues, newValues string) admit.Edit {
	t.Helper()

	catalogue := chartsWithTemplate(t, doorTemplate)
	gather := func(version, text string) plan.Inputs {
		core := build.GitLabCore(func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: version}
			source := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceSecret, Name: "values"}
			core.Spec.Chart = &v2alpha1.Chart{ValuesFrom: []v2alpha1.ValuesReference{source}}
		})
		facts := build.Facts{Offline: true, Charts: catalogue, Objects: map[string]plan.Content{"Secret values": {
			Presence:    plan.Present,
			Annotations: map[string]string{"operator.gitlab.com/config-source": "true"},
			Data:        map[string]string{"values.yaml": text},
		}}}

		inputs, err := plan.Gather(t.Context(), facts, plan.OfGitLabCore(core), build.Reviewer(t, facts, nil).Settings)
		if err != nil {
			t.Fatalf("Gather() error = %v", err)
		}
		return inputs
	}

	applied := gather("10.3.0", appliedValues)
	running, err := plan.Compose(t.Context(), build.Tools(render.Render), applied, plan.Options{Render: true})
	if err != nil || running.Rendered == nil {
		t.Fatalf("rendering the applied values: error = %v, findings = %v", err, running.Faults)
	}

	return admit.Edit{
		Objects:   running.Rendered.Objects,
		Applied:   &applied,
		Running:   gather("10.3.0", newValues),
		Requested: gather("10.4.1", newValues),
	}
}

func TestCompareObjectsOnlyToValuesForTheRequestedChart(t *testing.T) {
	const (
		oldKey = "door: {host: a.example.com}\n"
		newKey = "entrance: {host: a.example.com}\n"
		mat    = "mat: welcome\n"
	)
	undone := decision.Comparison{
		Made:      true,
		Objection: "with them, chart 10.3.0 would take a setting from ConfigMap door, which the upgrade brings back",
	}

	tests := []struct {
		name   string
		values string
		want   decision.Comparison
	}{
		{name: "a key for both charts", values: mat + oldKey + newKey, want: decision.Comparison{Made: true}},
		{name: "a deleted key", values: mat, want: decision.Comparison{Made: true}},
		{name: "a moved key", values: mat + newKey, want: undone},
		{name: "a moved key beside a key that fails", values: mat + newKey + "bell: true", want: undone},
		{name: "a moved key without a required key", values: newKey, want: undone},
		{
			name:   "a key that only the running chart refuses",
			values: mat + oldKey + "porch: true",
			want:   decision.Comparison{Made: true, Objection: "chart 10.3.0 refuses them"},
		},
		{name: "keys that both charts refuse", values: "{porch: true, bell: true}"},
		{name: "no YAML", values: "door: ["},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			edit := editOf(t, oldKey, tt.values)

			got, err := build.Reviewer(t, build.Facts{}, render.Render).Compare(t.Context(), edit)

			if err != nil || got != tt.want {
				t.Errorf("Compare() = %+v, %v, want %+v", got, err, tt.want)
			}
		})
	}
}

func TestCompareMasksANameFromASecret(t *testing.T) {
	const name = "doorName: hunter2-door\nmat: welcome\n"
	edit := editOf(t, name+"door: {host: a.example.com}", name+"entrance: {host: a.example.com}")

	got, err := build.Reviewer(t, build.Facts{}, render.Render).Compare(t.Context(), edit)

	if err != nil || got.Objection == "" || strings.Contains(got.Objection, "hunter2") {
		t.Errorf("Compare() = %+v, %v, want an objection without the name", got, err)
	}
}

func TestCompareAsksForARetryIfARenderGetsNoAnswer(t *testing.T) {
	edit := editOf(t, "door: {host: a.example.com}", "{entrance: {host: a.example.com}, bell: true}")

	const renderCount = 3
	for unanswered := 1; unanswered <= renderCount; unanswered++ {
		t.Run(fmt.Sprint("render ", unanswered), func(t *testing.T) {
			calls := 0
			renderer := func(ctx context.Context, request render.Request) (render.Result, error) {
				if calls++; calls == unanswered {
					return render.Result{}, context.DeadlineExceeded
				}
				return render.Render(ctx, request)
			}

			got, err := build.Reviewer(t, build.Facts{}, renderer).Compare(t.Context(), edit)

			if !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("Compare() = %+v, %v, want the error of the render", got, err)
			}
		})
	}
}
