package decision_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func waiting(stage decision.Stage, reason outcome.Reason) decision.Ending {
	return decision.Ending{Stage: stage, Outcome: outcome.Wait{Reason: reason}}
}

func TestADeletedSecretIsReportedWhileTheChangeToItsCopyWaits(t *testing.T) {
	blocked := decision.Ending{Stage: decision.Planning, Outcome: outcome.Refuse{Reason: v2alpha1.ReasonDataDetached}}
	for name, c := range map[string]struct {
		end            decision.Ending
		reported, want bool
	}{
		"postponed":              {end: waiting(decision.Gathering, v2alpha1.ReasonWaitingForWindow), want: true},
		"blocked":                {end: blocked, want: true},
		"its hook failed":        {end: waiting(decision.Preparing, v2alpha1.ReasonHooksFailed), want: true},
		"not rendered yet":       {end: waiting(decision.Planning, v2alpha1.ReasonRenderPending)},
		"its hook runs":          {end: waiting(decision.Preparing, v2alpha1.ReasonHooksRunning)},
		"its hook runs again":    {end: waiting(decision.Preparing, v2alpha1.ReasonHooksRunning), reported: true, want: true},
		"applied after a report": {end: waiting(decision.CheckingWorkloads, v2alpha1.ReasonWorkloadsNotReady), reported: true},
	} {
		state := soundState()
		state.Data.AwaitsCopy = condition.False(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost, "")
		if c.reported {
			state.Core.Status.Conditions = []metav1.Condition{*state.Data.AwaitsCopy}
		}
		if got, _ := run(state, c.end); decision.KeysLost(got.Keys) != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAShortWaitRepairsOnlyWhatAChangeCanUpdate(t *testing.T) {
	for reason, want := range map[outcome.Reason]decision.Upkeep{
		v2alpha1.ReasonRenderPending:   decision.RepairUpdatable,
		v2alpha1.ReasonChartPulling:    decision.RepairUpdatable,
		v2alpha1.ReasonChartPullFailed: decision.Repair,
	} {
		if got := decision.UpkeepAfter(waiting(decision.Planning, reason), false); got != want {
			t.Errorf("%s: got %d, want %d", reason, got, want)
		}
	}
}

func TestARolloutReplacesOnlyOldPods(t *testing.T) {
	for pods, want := range map[decision.StalePods]bool{
		{Unobserved: true, Stale: 2}: true,
		{Stale: 2, Old: 2}:           true,
		{Stale: 3, Old: 2}:           false,
		{Stale: 2}:                   false,
	} {
		if got := pods.RolloutReplaces(); got != want {
			t.Errorf("%+v: got %t", pods, got)
		}
	}
}
