package admit_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// readerTemplate renders the ConfigMap "reader-settings", and a Pod that reads the ConfigMap named by a value.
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

func TestReviewOfEachKindWarnsOfAMisspelledReferenceToARenderedObject(t *testing.T) {
	const (
		field      = "spec.chart.values.reader.settings"
		suggestion = `did you mean "reader-settings"?`
	)
	facts := build.Facts{Charts: chartsWithTemplate(t, readerTemplate)}
	reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

	tests := []struct {
		name         string
		configMap    string
		wantWarnings int
	}{
		{name: "warns of a misspelled name", configMap: "reader-setings", wantWarnings: 1},
		{name: "accepts an unrelated name, which the cluster may have", configMap: "made-by-hand"},
	}
	for _, typed := range []plan.Object{build.GitLabCore(), build.Siphon(), build.Orbit()} {
		for _, tt := range tests {
			t.Run(kinds.Of(typed)+"/"+tt.name, func(t *testing.T) {
				resource := withValue(t, toUnstructured(t, typed), []string{"reader", "settings"}, tt.configMap)

				verdict := mustReview(t, reviewer, admit.Request{New: resource}).Verdict

				if got := verdict.Errors(); len(got) > 0 {
					t.Errorf("errors = %v, want none", got)
				}
				if got := countMissingReferences(verdict, field, suggestion); got != tt.wantWarnings {
					t.Errorf("%d warnings say %q, want %d; findings: %v", got, suggestion, tt.wantWarnings, verdict)
				}
			})
		}
	}
}

// countMissingReferences counts the ReferenceMissing findings at a field that contain a text.
func countMissingReferences(verdict finding.Verdict, field, text string) int {
	count := 0
	for _, fault := range verdict.Faults {
		if fault.Code == finding.ReferenceMissing && fault.Field == field && strings.Contains(fault.Text(), text) {
			count++
		}
	}

	return count
}
