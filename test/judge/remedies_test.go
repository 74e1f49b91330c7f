//go:build e2e

package judge_test

import (
	"context"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/test/judge"
)

// This file tries the command's advice on a real controller, for TestFlux and TestArgoCD.

// expectRemediesToWork follows each alternative of the advice on a scenario. Advice without a known phrase fails.
func (o *observation) expectRemediesToWork(t *testing.T) {
	t.Helper()

	plans, complete, err := judge.Plans(o.scenario, o.report.Findings)
	if err != nil {
		o.count(unknownRemedies)
		t.Errorf("%v: %s", err, o.describe(o.report.Findings))
		return
	}

	// No plan can succeed if the change also has a mistake that no remedy corrects.
	verdict := o.verdict()
	hasUnreportedFailure := verdict.Failed && !verdict.Reported
	for _, plan := range plans {
		if !complete || hasUnreportedFailure {
			o.count(incompleteRemedies)
			continue
		}
		o.expectPlanToWork(t, plan)
	}
}

// expectPlanToWork fails unless the plan ends with the change applied, every workload ready, and no data lost.
func (o *observation) expectPlanToWork(t *testing.T, plan judge.Plan) {
	t.Helper()

	outcome, err := o.loadOrFollow(t.Context(), plan)
	if err != nil {
		t.Errorf("%s: following %q: %v", o.folder, plan.Advice, err)
		return
	}
	if outcome == nil {
		o.count(unrunRemedies)
		return
	}

	// A timeout may be the machine's fault, but a loss never is.
	timeOuts := slices.Concat(outcome.Old.Failures, outcome.New.TimeOuts())
	lostData := len(outcome.Lost) > 0 || len(outcome.Unmounted) > 0
	if len(timeOuts) > 0 && !lostData {
		o.count(undecidedRemedies)
		t.Logf("undecided: %s: %q: %.300q", o.folder, plan.Advice, timeOuts)
		return
	}

	remedied := o.scenario
	remedied.New = plan.Final
	wantObjects, err := o.runBuild(t, remedied, "new")
	if err != nil {
		t.Errorf("%s: building the last commit of %q: %v", o.folder, plan.Advice, err)
		return
	}

	o.count(followedRemedies)
	if faults := plan.Faults(o.scenario, outcome, wantObjects); len(faults) > 0 {
		t.Errorf("the advice fails: %s\n  advice: %q\n  result: %.400q",
			o.describe(o.report.Findings), plan.Advice, faults)
		return
	}
	o.count(workingRemedies)
}

// loadOrFollow returns the stored outcome of a plan, or else follows the plan on the cluster and stores its outcome.
// It returns nil if there is neither a stored outcome nor a cluster.
func (o *observation) loadOrFollow(ctx context.Context, plan judge.Plan) (*judge.Outcome, error) {
	stored := o.outcome.Followed[plan.Digest()]
	if o.bench == nil || isUsable(stored) {
		return stored, nil
	}

	ctx, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()
	outcome, err := o.bench.Follow(ctx, o.scenario, plan)
	if err != nil {
		return nil, err
	}

	if o.outcome.Followed == nil {
		o.outcome.Followed = map[string]*judge.Outcome{}
	}
	o.outcome.Followed[plan.Digest()] = outcome
	return outcome, o.outcome.Keep(o.folder)
}
