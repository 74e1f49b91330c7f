package gitlabchart_test

import (
	"slices"
	"testing"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/render"
)

func TestAStageRunsWithoutCallbacks(t *testing.T) {
	service := &unstructured.Unstructured{}
	service.SetKind("Service")
	service.SetName("gitlab-webservice-default")
	service.SetLabels(map[string]string{"app": "webservice"})
	rendered := &render.Result{Objects: []*unstructured.Unstructured{service}}

	cases := map[string]struct {
		stage    gitlabchart.Stage
		rendered *render.Result
		previous gitlabchart.Previous
		want     []finding.Code
	}{
		"an install changes nothing": {stage: gitlabchart.OfChange, rendered: rendered},
		"an install loses no route":  {stage: gitlabchart.OfUpgrade, rendered: rendered},
		"unknown surroundings provide no route": {
			stage:    gitlabchart.OfSurroundings,
			rendered: rendered,
			want:     []finding.Code{finding.NoRoute},
		},
		"the versions alone show a downgrade of the chart": {
			stage:    gitlabchart.OfVersions,
			previous: gitlabchart.Previous{Version: "10.3.0"},
			want:     []finding.Code{finding.VersionDowngrade},
		},
		"the versions alone show a downgrade of GitLab": {
			stage:    gitlabchart.OfVersions,
			previous: gitlabchart.Previous{Version: "10.2.0", Migrated: semver.MustParse("19.3.0")},
			want:     []finding.Code{finding.VersionDowngrade},
		},
		"a change of unknown objects does not pass silently": {
			stage:    gitlabchart.OfChange,
			rendered: rendered,
			previous: gitlabchart.Previous{Version: "10.2.0"},
			want:     []finding.Code{finding.NotCompared},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			step := gitlabchart.Step{Version: "10.2.0", AppVersion: "v19.2.0"}
			input := gitlabchart.Input{Current: gitlabchart.Revision{Step: step, Rendered: c.rendered}, Previous: c.previous}

			var got []finding.Code
			for _, fault := range gitlabchart.Check(input, c.stage) {
				got = append(got, fault.Code)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}
