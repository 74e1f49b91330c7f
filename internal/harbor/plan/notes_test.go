package plan

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

func TestAForecastBesideAChangedImmutableRuleGetsANote(t *testing.T) {
	for action, want := range map[lifecycle.Action]int{lifecycle.Delete: 1, lifecycle.Update: 1, lifecycle.Create: 0, lifecycle.HandOver: 0} {
		entries := []Entry{{Kind: "ImmutableTagRule", Action: action}, {Kind: "RetentionPolicy", Forecast: &v1alpha1.RetentionForecast{}}}
		if notes := (&planner{}).describeAssumptions(entries); len(notes) != want {
			t.Errorf("%s: %v", action, notes)
		}
	}
}
