package decision_test

import (
	"errors"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestRunTakesTheActionsThatTheStateAllowsInOrder(t *testing.T) {
	tests := []struct {
		name   string
		change func(*decision.State)
		want   []string
	}{
		{
			name:   "applies a healthy instance",
			change: func(*decision.State) {},
			want:   []string{"apply", "inspect", "restart"},
		},
		{
			name:   "upgrades to a newer chart",
			change: func(s *decision.State) { s.Path = []string{"10.4.1"} },
			want:   []string{"upgrade", "inspect", "restart"},
		},
		{
			name:   "touches no pod while keys are lost",
			change: func(s *decision.State) { s.Data.Keys = outcome.Wait{} },
			want:   []string{"repair without pods", "inspect"},
		},
		{
			name:   "repairs instead of applying while a claim is at risk",
			change: func(s *decision.State) { s.Data.Claims = outcome.Refuse{} },
			want:   []string{"repair", "inspect", "restart"},
		},
		{
			name:   "only reports if the claims cannot be read",
			change: func(s *decision.State) { s.Data.ClaimsErr = errors.New("timeout") },
			want:   []string{"report drift", "inspect"},
		},
		{
			name:   "restarts nothing while a Secret is being renamed",
			change: func(s *decision.State) { s.Data.AwaitsCopy = &metav1.Condition{} },
			want:   []string{"apply", "delete hooks", "inspect"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			state := healthyState()
			tt.change(&state)

			_, got := runReconcile(state, decision.CheckingWorkloads.End(outcome.Continue{}))

			if !slices.Equal(got, tt.want) {
				t.Errorf("actions = %q, want %q", got, tt.want)
			}
		})
	}
}

// healthyState returns an instance that has its keys and claims, and restarts its pods when a Secret changes.
func healthyState() decision.State {
	core := &v2alpha1.GitLabCore{Spec: v2alpha1.GitLabCoreSpec{OnSecretChange: v2alpha1.SecretChangeRestart}}
	return decision.State{
		Core:        core,
		Upgradeable: outcome.Continue{},
		Data:        decision.Data{Keys: outcome.Continue{}, Claims: outcome.Continue{}},
	}
}

// runReconcile calls Run with actions that only record their names. An apply or an upgrade has the given ending.
func runReconcile(s decision.State, ending decision.Ending) (decision.Summary, []string) {
	upkeepNames := map[decision.Upkeep]string{
		decision.Repair:            "repair",
		decision.RepairWithoutPods: "repair without pods",
		decision.ReportMissing:     "report drift",
	}
	var taken []string
	record := func(action string) decision.Ending {
		taken = append(taken, action)
		return ending
	}

	summary := decision.Run(s, decision.Actions{
		ProtectKeys: func() (*metav1.Condition, outcome.Outcome) {
			if s.Data.Keys.Stops() {
				return condition.False(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost, ""), outcome.Continue{}
			}
			return condition.True(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound, ""), outcome.Continue{}
		},
		PatchJobs:    func() {},
		RecordClaims: func() error { return nil },
		ApplyVersion: func() decision.Ending { return record("apply") },
		Upgrade:      func() decision.Ending { return record("upgrade") },
		DeleteOtherHooks: func() error {
			record("delete hooks")
			return nil
		},
		CorrectDrift: func(upkeep decision.Upkeep, _ decision.Ending) {
			record(upkeepNames[upkeep])
		},
		Inspect: func(decision.Ending) { record("inspect") },
		Restart: func(r decision.Restart) {
			if r == decision.RestartPods {
				record("restart")
			}
		},
	})

	return summary, taken
}
