package release

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestAnInstanceWithALostClaimIsNotRunning(t *testing.T) {
	status := v2alpha1.ReleaseStatus{Version: "10.3.0", Phase: v2alpha1.PhaseRunning}
	lost := outcome.Refuse{Reason: v2alpha1.ReasonClaimLost}

	if got := choosePhase(status, Evidence{}, lost, outcome.Continue{}); got != v2alpha1.PhaseFailed {
		t.Errorf("phase = %s, want %s", got, v2alpha1.PhaseFailed)
	}
}
