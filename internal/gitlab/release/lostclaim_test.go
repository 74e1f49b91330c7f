package release

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestPhaseOfARunningInstanceBecomesFailedWhenAVolumeClaimIsLost(t *testing.T) {
	running := v2alpha1.ReleaseStatus{Version: "10.3.0", Phase: v2alpha1.PhaseRunning}
	claimLost := outcome.Refuse{Reason: v2alpha1.ReasonClaimLost}

	got := choosePhase(running, Evidence{}, claimLost, outcome.Continue{})

	if got != v2alpha1.PhaseFailed {
		t.Errorf("choosePhase() = %s, want %s", got, v2alpha1.PhaseFailed)
	}
}
