package admit_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestValuesAreCheckedWithTheRunningChartWhileTheRequestedOneIsMissing(t *testing.T) {
	const (
		availableChart = "10.4.1"
		missingChart   = "10.5.0"
		noGitalyVolume = "{gitlab: {gitaly: {persistence: {enabled: false}}}}"
	)
	catalogue := gitlabCharts(t, availableChart)
	running := object(t, specYAML(availableChart, "{}"), "status: {version: 10.4.1}")

	tests := []struct {
		name         string
		stored       *unstructured.Unstructured
		newValues    string
		wantWarning  string   // A substring of the warnings about the missing chart.
		wantFindings []string // All other findings.
	}{
		{
			name:        "checks nothing if only the version changes",
			stored:      running,
			newValues:   "{}",
			wantWarning: "running instance are not checked; the operator",
		},
		{
			name:        "checks nothing of a new resource",
			newValues:   noGitalyVolume,
			wantWarning: "running instance are not checked; the operator",
		},
		{
			name:        "accepts a harmless value",
			stored:      running,
			newValues:   "{global: {time_zone: UTC}}",
			wantWarning: "checked against the running chart 10.4.1 instead",
		},
		{
			name:         "refuses to detach Gitaly's volume",
			stored:       running,
			newValues:    noGitalyVolume,
			wantWarning:  "checked against the running chart 10.4.1 instead",
			wantFindings: []string{"error spec.chart.values.gitlab.gitaly.persistence.enabled DataDetached"},
		},
		{
			name:         "refuses to detach the volume if the version was stored before the edit",
			stored:       object(t, specYAML(missingChart, "{}"), "status: {version: 10.4.1}"),
			newValues:    noGitalyVolume,
			wantWarning:  "checked against the running chart 10.4.1 instead",
			wantFindings: []string{"error spec.chart.values.gitlab.gitaly.persistence.enabled DataDetached"},
		},
		{
			name:         "refuses an invalid object",
			stored:       running,
			newValues:    "{global: {ingress: {enabled: true, class: NGINX, tls: {secretName: tls}}}}",
			wantWarning:  "checked against the running chart 10.4.1 instead",
			wantFindings: []string{"error spec.chart.values.global.ingress.class ObjectInvalid"},
		},
		{
			name:         "only warns of a value that the newer chart may accept",
			stored:       running,
			newValues:    "{global: {hosts: {https: 'yes'}}}",
			wantWarning:  "did not render the values either",
			wantFindings: []string{"warning spec.chart.values.global.hosts.https SchemaViolation"},
		},
		{
			name:        "checks nothing if the running chart is missing too",
			stored:      object(t, specYAML("10.4.0", "{}"), "status: {version: 10.4.0}"),
			newValues:   noGitalyVolume,
			wantWarning: "could not be checked against the running chart 10.4.0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts := &stalledRepository{Charts: catalogue, Reader: new(plan.AnyCaller)}
			request := admit.Request{Old: tt.stored, New: object(t, specYAML(missingChart, tt.newValues), "")}

			verdict := mustReview(t, build.Reviewer(t, facts, render.Render), request).Verdict

			isPending := func(line string) bool { return strings.HasSuffix(line, "ChartPending") }
			if got := slices.DeleteFunc(codes(verdict), isPending); !slices.Equal(got, tt.wantFindings) {
				t.Errorf("findings = %q, want %q", got, tt.wantFindings)
			}
			warnings := findingLines(finding.Verdict{Faults: verdict.Warnings()}, finding.ChartPending)
			for _, want := range []string{"the chart of this version is not available yet", tt.wantWarning} {
				if !strings.Contains(warnings, want) {
					t.Errorf("warning = %q, want it to contain %q", warnings, want)
				}
			}
		})
	}
}

func TestAvailableChartIsRenderedOnceAndNotFetched(t *testing.T) {
	facts := &stalledRepository{Charts: gitlabCharts(t, "10.4.1"), Reader: new(plan.AnyCaller)}
	renders := 0
	reviewer := build.Reviewer(t, facts, countingRenderer(&renders))

	verdict, err := reviewer.Verdict(t.Context(), object(t, good, ""), nil)
	if err != nil {
		t.Fatalf("Verdict() error = %v", err)
	}

	if got := codes(verdict); len(got) > 0 {
		t.Errorf("findings = %q, want none", got)
	}
	if renders != 1 {
		t.Errorf("renders = %d, want 1", renders)
	}
	if facts.fetches != 0 {
		t.Errorf("fetches = %d, want 0", facts.fetches)
	}
}

// specYAML returns the spec of a GitLabCore with a chart version and values.
func specYAML(version, values string) string {
	return "  version: {type: Static, version: " + version + "}\n" + storage + "  chart: {values: " + values + "}\n"
}

// stalledRepository reports every chart outside the catalogue as pending, and never delivers one.
type stalledRepository struct {
	build.Facts

	fetches int
}

func (s *stalledRepository) Chart(ref chart.Ref) (*chart.Chart, error) {
	if opened, err := s.Facts.Chart(ref); err == nil {
		return opened, nil
	}
	return nil, &chart.PendingError{Ref: ref}
}

func (s *stalledRepository) FetchCharts(context.Context, string, []string) bool {
	s.fetches++
	return false
}
