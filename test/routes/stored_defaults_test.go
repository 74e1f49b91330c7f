package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// While an upgrade waits for approval, other changes wait with it. The API server adds the CRD's defaults to the
// stored object, so their absence from the user's file is not a change.
func TestReplacingAResourcePostponesOnlyChangedValues(t *testing.T) {
	const approval = `upgrade: {requireApproval: true}`
	tests := []struct {
		name  string
		parts []string
		want  []string
	}{
		{name: "the file lacks the stored defaults", parts: []string{approval}},
		{
			name:  "the file has another edition",
			parts: []string{approval, `edition: ce`},
			want:  []string{"warning ChangePostponed spec"},
		},
	}
	reviewer := newReviewer(t, standInCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := reviewer.WithDefaults(gitLabCore(t, "10.2.4", approval))
			stored.Object["status"] = map[string]any{"version": "10.2.4", "observedGeneration": int64(1)}

			review := reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.3.0", tt.parts...))

			expectFindings(t, withCode(review.Verdict.Faults, finding.ChangePostponed), tt.want...)
		})
	}
}

func TestSettingTheEditionReplacesItsStoredDefault(t *testing.T) {
	reviewer := newReviewer(t, standInCharts(t))
	stored := reviewer.WithDefaults(runningCore(t, "10.3.0"))

	review := reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.3.0", `edition: ce`))

	expectNoFindings(t, withCode(review.Verdict.Faults, finding.ShadowedField))
	if got := values.At(review.Plan.Effective.Values(), "global", "edition"); got != "ce" {
		t.Errorf("global.edition = %v, want ce", got)
	}
}
