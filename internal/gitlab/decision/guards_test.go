package decision_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The user has copied the keys to a new Secret and deleted the old one, but the pods do not use the copy yet.
func TestDeletedSecretIsReportedAsLostWhileTheSwitchToItsCopyIsHeld(t *testing.T) {
	tests := []struct {
		name            string
		ending          decision.Ending
		alreadyReported bool
		wantLost        bool
	}{
		{
			name:     "the switch waits for a window",
			ending:   waitingAt(decision.Gathering, v2alpha1.ReasonWaitingForWindow),
			wantLost: true,
		},
		{
			name: "the switch is refused",
			ending: decision.Ending{
				Stage:   decision.Planning,
				Outcome: outcome.Refuse{Reason: v2alpha1.ReasonDataDetached},
			},
			wantLost: true,
		},
		{
			name:     "a hook has failed",
			ending:   waitingAt(decision.Preparing, v2alpha1.ReasonHooksFailed),
			wantLost: true,
		},
		{
			name:   "the render is pending",
			ending: waitingAt(decision.Planning, v2alpha1.ReasonRenderPending),
		},
		{
			name:   "a hook runs",
			ending: waitingAt(decision.Preparing, v2alpha1.ReasonHooksRunning),
		},
		{
			name:            "a hook runs again after the report",
			ending:          waitingAt(decision.Preparing, v2alpha1.ReasonHooksRunning),
			alreadyReported: true,
			wantLost:        true,
		},
		{
			name:            "the switch is applied after the report",
			ending:          waitingAt(decision.CheckingWorkloads, v2alpha1.ReasonWorkloadsNotReady),
			alreadyReported: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			secretLost := condition.False(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost, "")
			state := healthyState()
			state.Data.AwaitsCopy = secretLost
			if tt.alreadyReported {
				state.Core.Status.Conditions = []metav1.Condition{*secretLost}
			}

			summary, _ := runReconcile(state, tt.ending)

			if got := decision.KeysLost(summary.Keys); got != tt.wantLost {
				t.Errorf("KeysLost(%v) = %t, want %t", summary.Keys, got, tt.wantLost)
			}
		})
	}
}

func TestUpkeepDuringAShortWaitRepairsOnlyUpdatableObjects(t *testing.T) {
	tests := []struct {
		name   string
		reason outcome.Reason
		want   decision.Upkeep
	}{
		{
			name:   "short wait for a render",
			reason: v2alpha1.ReasonRenderPending,
			want:   decision.RepairUpdatable,
		},
		{
			name:   "short wait for a chart",
			reason: v2alpha1.ReasonChartPulling,
			want:   decision.RepairUpdatable,
		},
		{
			name:   "long wait after a failed pull",
			reason: v2alpha1.ReasonChartPullFailed,
			want:   decision.Repair,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := decision.UpkeepAfter(waitingAt(decision.Planning, tt.reason), false); got != tt.want {
				t.Errorf("UpkeepAfter(%s) = %d, want %d", tt.reason, got, tt.want)
			}
		})
	}
}

func TestRolloutReplacesStalePodsOnlyIfAllAreOfAnOldRevision(t *testing.T) {
	tests := []struct {
		name string
		pods decision.StalePods
		want bool
	}{
		{
			name: "the rollout is yet to begin",
			pods: decision.StalePods{Unobserved: true, Stale: 2},
			want: true,
		},
		{
			name: "all are old",
			pods: decision.StalePods{Stale: 2, Old: 2},
			want: true,
		},
		{
			name: "one is of the new revision",
			pods: decision.StalePods{Stale: 3, Old: 2},
		},
		{
			name: "none is old",
			pods: decision.StalePods{Stale: 2},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.pods.RolloutReplaces(); got != tt.want {
				t.Errorf("%+v.RolloutReplaces() = %t, want %t", tt.pods, got, tt.want)
			}
		})
	}
}

// waitingAt returns the ending of a reconcile that waits at a stage.
func waitingAt(stage decision.Stage, reason outcome.Reason) decision.Ending {
	return decision.Ending{Stage: stage, Outcome: outcome.Wait{Reason: reason}}
}
