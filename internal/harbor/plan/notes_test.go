package plan

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// A forecast assumes today's immutable tags, so it may be too low if the same plan takes their protection away.
func TestPlanNotesAnOutdatedForecastIfAnImmutableRuleMayProtectLess(t *testing.T) {
	tests := []struct {
		name       string
		ruleAction lifecycle.Action
		wantNotes  []string
	}{
		{name: "deleted rule", ruleAction: lifecycle.Delete, wantNotes: []string{outdatedForecastNote}},
		{name: "updated rule", ruleAction: lifecycle.Update, wantNotes: []string{outdatedForecastNote}},
		{name: "new rule", ruleAction: lifecycle.Create},
		{name: "rule that is handed over", ruleAction: lifecycle.HandOver},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			entries := []Entry{
				{Kind: "ImmutableTagRule", Action: tt.ruleAction},
				{Kind: "RetentionPolicy", Forecast: &v1alpha1.RetentionForecast{}},
			}

			notes := (&planner{}).describeAssumptions(entries)

			if !slices.Equal(notes, tt.wantNotes) {
				t.Errorf("describeAssumptions() = %q, want %q", notes, tt.wantNotes)
			}
		})
	}
}
