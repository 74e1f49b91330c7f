//go:build e2e

package judge_test

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

// observation is a scenario with its outcome. Without a bench, only what is kept is compared.
type observation struct {
	judge.Scenario
	*judge.Outcome
	folder, binary string
	bench          *judge.Bench
	counts         *tally
	report         judge.Report
	// strictExitCode is the exit code with failOnLoss. It is known only for a loss.
	strictExitCode int
}

func (o *observation) verdict() judge.Verdict {
	return judge.Judge(o.Scenario, o.report.Findings, o.Outcome)
}

func (o *observation) describe(findings []judge.Finding) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n  change: %s\n  lost: %v, unmounted: %v\n  failures: %.400q\n  exit code: %d", o.folder, o.Why, o.Lost, o.Unmounted, o.Outcome.New.Failures, o.report.ExitCode)
	for _, f := range findings {
		fmt.Fprintf(&text, "\n  we say: %s", f)
	}
	return text.String()
}

func (o *observation) validate(t *testing.T) {
	t.Helper()
	run := func(settings string) judge.Report {
		command, err := judge.NewCommand(o.binary, o.Scenario, filepath.Join(t.TempDir(), "case"), settings)
		var report judge.Report
		if err == nil {
			report, err = command.Validate(t.Context())
		}
		if err != nil {
			t.Errorf("%s: %v", o.folder, err)
		}
		return report
	}
	o.report = run("")
	if o.strictExitCode = o.report.ExitCode; o.report.ExitCode == 0 && len(o.verdict().Losses) > 0 {
		o.strictExitCode = run(failOnLoss).ExitCode
	}
	if o.report.ExitCode == 0 && slices.ContainsFunc(o.report.Findings, func(f judge.Finding) bool { return f.Severity == "error" }) {
		t.Errorf("an error with exit code 0: %s", o.describe(o.report.Findings))
	}
}

// observeAgain gives an error that was not borne out one more sync or a new cluster, if it speaks of every sync or
// its chart was not packaged, and then the other order.
func (o *observation) observeAgain(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()
	if o.NextSync == nil && slices.ContainsFunc(o.verdict().FalseErrors, judge.Finding.AboutEverySync) {
		o.NextSync, err = o.bench.Follow(ctx, o.Scenario, judge.Plan{Final: o.Scenario.New, SyncAtEnd: true})
		if err != nil {
			return err
		}
	}
	if len(o.verdict().FalseErrors) > 0 && o.Installed == nil && o.KeepsChartVersion() {
		fresh := o.Scenario
		fresh.Old = fresh.New
		outcome, err := o.bench.Observe(ctx, fresh, judge.ChildrenFirst)
		if err != nil {
			return err
		}
		o.Installed = &outcome.Old
	}
	if v := o.verdict(); len(v.FalseErrors)+len(v.Races) > 0 && o.ParentsFirst == nil {
		o.ParentsFirst, err = o.bench.Observe(ctx, o.Scenario, judge.ParentsFirst)
	}
	return cmp.Or(err, o.Keep(o.folder))
}

func (o *observation) compareVerdict(t *testing.T) {
	t.Helper()
	if o.bench != nil {
		if err := o.observeAgain(t.Context()); err != nil {
			t.Errorf("%s: %v", o.folder, err)
		}
	}
	v := o.verdict()
	count := func(holds bool, row string, tell func(string, ...any), findings []judge.Finding) {
		if holds {
			o.counts.add(o.Name, row)
		}
		if holds && tell != nil {
			tell("%s: %s", row, o.describe(findings))
		}
	}
	all, lost, passes := o.report.Findings, len(v.Losses) > 0, o.report.ExitCode == 0
	harmless := !lost && len(o.Outcome.New.Failures) == 0
	count(true, changes, nil, nil)
	count(len(v.TimeOuts) > 0, undecided, t.Logf, all)
	count(len(v.FalseErrors) > 0, falseErrors, t.Errorf, v.FalseErrors)
	count(len(v.Hidden) > 0, hiddenErrors, t.Logf, v.Hidden)
	count(len(v.Races) > 0, races, t.Logf, v.Races)
	count(len(v.Deferred) > 0, deferredErrors, t.Logf, v.Deferred)
	count(len(v.AtNextSync) > 0, nextSyncErrors, nil, nil)
	count(lost, losses, nil, nil)
	count(len(v.SilentLosses) > 0, silentLosses, t.Errorf, all)
	count(lost && passes, passedLosses, t.Logf, all)
	count(lost && o.strictExitCode == 0, passedLossesStrict, t.Errorf, all)
	count(v.Failed, failures, nil, nil)
	count(v.Failed && !v.Reported, missedFailures, t.Logf, all)
	count(v.Failed && passes, passedFailures, nil, nil)
	count(harmless, harmlessChanges, nil, nil)
	count(harmless && o.report.ExitCode == 2, harmlessUnchecked, t.Logf, all)
}

// followRemedies leaves out a change that also needs a correction which no remedy makes.
func (o *observation) followRemedies(t *testing.T) {
	t.Helper()
	plans, complete, err := judge.Plans(o.Scenario, o.report.Findings)
	if err != nil {
		o.counts.add(o.Name, unknownRemedies)
		t.Errorf("%v: %s", err, o.describe(o.report.Findings))
		return
	}
	v := o.verdict()
	for _, plan := range plans {
		if !complete || v.Failed && !v.Reported {
			o.counts.add(o.Name, incompleteRemedies)
			continue
		}
		if err := o.follow(t, plan); err != nil {
			t.Errorf("%s: follow %q: %v", o.folder, plan.Advice, err)
		}
	}
}

func (o *observation) follow(t *testing.T, plan judge.Plan) (err error) {
	t.Helper()
	outcome := o.Followed[plan.Digest()]
	if o.bench != nil && (outcome == nil || len(outcome.Old.Failures) > 0) {
		ctx, cancel := context.WithTimeout(t.Context(), trialLimit)
		defer cancel()
		if outcome, err = o.bench.Follow(ctx, o.Scenario, plan); err != nil {
			return err
		}
		if o.Followed == nil {
			o.Followed = map[string]*judge.Outcome{}
		}
		o.Followed[plan.Digest()] = outcome
		if err := o.Keep(o.folder); err != nil {
			return err
		}
	}
	if outcome == nil {
		o.counts.add(o.Name, unrunRemedies)
		return nil
	}
	timeOuts := slices.Concat(outcome.Old.Failures, outcome.New.TimeOuts())
	if len(timeOuts) > 0 && len(outcome.Lost)+len(outcome.Unmounted) == 0 {
		o.counts.add(o.Name, undecidedRemedies)
		t.Logf("undecided: %s: %q: %.300q", o.folder, plan.Advice, timeOuts)
		return nil
	}
	final := o.Scenario
	final.New = plan.Final
	built, err := o.build(t, final, "new")
	if err != nil {
		return err
	}
	o.counts.add(o.Name, followedRemedies)
	if faults := plan.Faults(o.Scenario, outcome, built); len(faults) > 0 {
		t.Errorf("the advice fails: %s\n  advice: %q\n  result: %.400q", o.describe(o.report.Findings), plan.Advice, faults)
	} else {
		o.counts.add(o.Name, workingRemedies)
	}
	return nil
}

func (o *observation) build(t *testing.T, s judge.Scenario, revision string) ([]map[string]any, error) {
	t.Helper()
	command, err := judge.NewCommand(o.binary, s, filepath.Join(t.TempDir(), "case"), "")
	if err != nil {
		return nil, err
	}
	return command.Build(t.Context(), revision)
}

func (o *observation) compareObjects(t *testing.T) {
	t.Helper()
	for revision, state := range map[string]judge.State{"old": o.Outcome.Old, "new": o.Outcome.New} {
		if len(state.Applied) == 0 || len(state.Failures) > 0 || o.DependsOnHistory() {
			continue
		}
		built, err := o.build(t, o.Scenario, revision)
		if err != nil {
			t.Errorf("%s/%s: %v", o.folder, revision, err)
			continue
		}
		built = slices.DeleteFunc(built, func(object map[string]any) bool {
			return judge.AppliedByHand(object, state, map[string]flux.Files{"old": o.Scenario.Old, "new": o.Scenario.New}[revision])
		})
		o.counts.add(o.Name, revisions)
		if differences := judge.Differences(built, state.Applied); len(differences) > 0 {
			o.counts.add(o.Name, otherObjects)
			t.Errorf("other objects: %s/%s\n  change: %s\n  %s", o.folder, revision, o.Why, strings.Join(differences, "\n  "))
		}
	}
}
