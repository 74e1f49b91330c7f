package decision_test

import (
	"errors"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func soundState() decision.State {
	core := &v2alpha1.GitLabCore{Spec: v2alpha1.GitLabCoreSpec{OnSecretChange: v2alpha1.SecretChangeRestart}}
	return decision.State{Core: core, Upgradeable: outcome.Continue{}, Data: decision.Data{Keys: outcome.Continue{}, Claims: outcome.Continue{}}}
}

// run returns the actions of a reconcile whose apply has the given ending.
func run(s decision.State, applied decision.Ending) (decision.Summary, string) {
	var taken []string
	note := func(action string) decision.Ending {
		taken = append(taken, action)
		return applied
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
		ApplyVersion: func() decision.Ending { return note("apply") },
		Upgrade:      func() decision.Ending { return note("upgrade") },
		DeleteOtherHooks: func() error {
			note("delete hooks")
			return nil
		},
		CorrectDrift: func(u decision.Upkeep, _ decision.Ending) {
			note(map[decision.Upkeep]string{decision.Repair: "correct", decision.RepairWithoutPods: "correct without pods", decision.ReportMissing: "report drift"}[u])
		},
		Inspect: func(decision.Ending) { note("inspect") },
		Restart: func(r decision.Restart) {
			if r == decision.RestartPods {
				note("restart")
			}
		},
	})
	return summary, strings.Join(taken, ", ")
}

func TestTheActionsOfAReconcile(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*decision.State)
		want   string
	}{
		"at rest":          {func(*decision.State) {}, "apply, inspect, restart"},
		"a newer chart":    {func(s *decision.State) { s.Path = []string{"10.4.1"} }, "upgrade, inspect, restart"},
		"lost keys":        {func(s *decision.State) { s.Data.Keys = outcome.Wait{} }, "correct without pods, inspect"},
		"a claim at risk":  {func(s *decision.State) { s.Data.Claims = outcome.Refuse{} }, "correct, inspect, restart"},
		"unread claims":    {func(s *decision.State) { s.Data.ClaimsErr = errors.New("timeout") }, "report drift, inspect"},
		"a renamed Secret": {func(s *decision.State) { s.Data.AwaitsCopy = &metav1.Condition{} }, "apply, delete hooks, inspect"},
	} {
		state := soundState()
		c.change(&state)
		if _, got := run(state, decision.CheckingWorkloads.End(outcome.Continue{})); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
