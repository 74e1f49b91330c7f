package decision_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Values that arrive in one edit with a new version may be meant for its chart, so the running chart must not get them.
func TestChooseHoldsValuesThatCameWithARefusedVersion(t *testing.T) {
	const running = "10.3.0"
	withoutChart := v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.9"}

	tests := []struct {
		name          string
		version       v2alpha1.VersionSpec
		refusedBefore string // The version that the old status refuses.
		valuesChanged bool
		comparison    decision.Comparison
		wantHeld      bool
	}{
		{
			name:          "holds values beside a version without a chart",
			version:       withoutChart,
			valuesChanged: true,
			wantHeld:      true,
		},
		{
			name:    "holds nothing if only the version changes",
			version: withoutChart,
		},
		{
			name:          "applies values that are written after the refusal",
			version:       withoutChart,
			refusedBefore: "10.4.9",
			valuesChanged: true,
		},
		{
			name:          "holds later values that the upgrade would undo",
			version:       withoutChart,
			refusedBefore: "10.4.9",
			valuesChanged: true,
			comparison:    decision.Comparison{Made: true, Objection: "chart 10.3.0 refuses them"},
			wantHeld:      true,
		},
		{
			name:          "holds values that came with the version, although the upgrade would undo nothing",
			version:       withoutChart,
			valuesChanged: true,
			comparison:    decision.Comparison{Made: true},
			wantHeld:      true,
		},
		{
			name:          "holds values if the earlier refusal was of another version",
			version:       withoutChart,
			refusedBefore: "10.4.8",
			valuesChanged: true,
			wantHeld:      true,
		},
		{
			name:          "holds values beside a major without a release",
			version:       v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 11},
			valuesChanged: true,
			wantHeld:      true,
		},
		{
			name:          "applies values if only the index of the running major is missing",
			version:       v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10},
			valuesChanged: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const reason = v2alpha1.ReasonChartUnavailable
			state := healthyState()
			state.Core.Spec.Version = tt.version
			state.Core.Status.Version = running
			state.Core.Status.HooksVersion = running
			state.RequestedVersion = tt.version.Version
			state.Upgradeable = outcome.Refuse{Reason: reason, Message: "no chart " + tt.version.Version}
			state.ValuesChanged = tt.valuesChanged
			state.Comparison = tt.comparison
			state.Core.Status.RequestedVersion = tt.refusedBefore

			choice := decision.Choose(state)

			if got := choice.HeldValues != nil; got != tt.wantHeld {
				t.Errorf("values held = %t, want %t; choice: %+v", got, tt.wantHeld, choice)
			}
			if got := choice.Task == decision.Stop; got != tt.wantHeld {
				t.Errorf("reconcile stops = %t, want %t; choice: %+v", got, tt.wantHeld, choice)
			}
		})
	}
}
