package gitlabchart_test

import (
	"slices"
	"testing"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The callbacks of an Input, which look up the cluster and the previous render, are all nil here.
func TestCheckRunsEachStageWithoutCallbacks(t *testing.T) {
	service := testfile.Object(t, `
kind: Service
metadata: {name: gitlab-webservice-default, labels: {app: webservice}}`)
	rendered := &render.Result{Objects: []*unstructured.Unstructured{service}}
	current := gitlabchart.Step{Version: "10.2.0", AppVersion: "v19.2.0"}

	tests := []struct {
		name     string
		stage    gitlabchart.Stage
		rendered *render.Result
		previous gitlabchart.Previous
		want     []finding.Code
	}{
		{
			name:     "an install changes nothing",
			stage:    gitlabchart.OfChange,
			rendered: rendered,
		},
		{
			name:     "an install loses no route",
			stage:    gitlabchart.OfUpgrade,
			rendered: rendered,
		},
		{
			name:     "unknown surroundings provide no route",
			stage:    gitlabchart.OfSurroundings,
			rendered: rendered,
			want:     []finding.Code{finding.NoRoute},
		},
		{
			name:     "the versions alone show a downgrade of the chart",
			stage:    gitlabchart.OfVersions,
			previous: gitlabchart.Previous{Version: "10.3.0"},
			want:     []finding.Code{finding.VersionDowngrade},
		},
		{
			name:     "the versions alone show a downgrade of GitLab",
			stage:    gitlabchart.OfVersions,
			previous: gitlabchart.Previous{Version: "10.2.0", Migrated: semver.MustParse("19.3.0")},
			want:     []finding.Code{finding.VersionDowngrade},
		},
		{
			name:     "a change of unknown objects does not pass silently",
			stage:    gitlabchart.OfChange,
			rendered: rendered,
			previous: gitlabchart.Previous{Version: "10.2.0"},
			want:     []finding.Code{finding.NotCompared},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			input := gitlabchart.Input{
				Current:  gitlabchart.Revision{Step: current, Rendered: tt.rendered},
				Previous: tt.previous,
			}

			var got []finding.Code
			for _, fault := range gitlabchart.Check(input, tt.stage) {
				got = append(got, fault.Code)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("findings = %v, want %v", got, tt.want)
			}
		})
	}
}
