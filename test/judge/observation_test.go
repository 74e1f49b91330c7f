//go:build e2e

package judge_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/test/judge"
)

// trialLimit is how long a scenario may run on the cluster.
const trialLimit = 10 * time.Minute

var (
	errNoOutcome    = errors.New("no outcome is kept")
	errNotInstalled = errors.New("the old revision does not install")
)

// observation collects what the controller and the command make of one scenario of TestFlux or TestArgoCD.
// Its methods run outside the test's goroutine, so they never call t.Fatal.
type observation struct {
	scenario judge.Scenario
	folder   string       // Stores the scenario and its outcome between runs.
	binary   string       // The path of portcullis.
	bench    *judge.Bench // The cluster, or nil if only stored outcomes are compared.
	counts   *tally

	outcome *judge.Outcome // What the controller did.
	report  judge.Report   // What the command predicted.
}

// loadOrObserve sets the outcome. It runs the scenario on the cluster only if no usable outcome is stored.
func (o *observation) loadOrObserve(t *testing.T) (err error) {
	t.Helper()

	o.outcome, err = judge.KeptOutcome(o.scenario, o.folder)
	if err != nil {
		return err
	}
	if o.bench != nil && !isUsable(o.outcome) {
		if err := o.observe(t); err != nil {
			return err
		}
	}

	if o.outcome == nil {
		return errNoOutcome
	}
	if install := o.outcome.Old; len(install.Failures) > 0 && len(install.TimeOuts()) == 0 {
		return fmt.Errorf("%w: %q", errNotInstalled, install.Failures)
	}
	return nil
}

// isUsable reports whether an outcome exists, and got past the installation of the old revision.
func isUsable(outcome *judge.Outcome) bool {
	return outcome != nil && len(outcome.Old.Failures) == 0
}

// observe runs the scenario on the cluster, and stores it with its outcome.
func (o *observation) observe(t *testing.T) (err error) {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), trialLimit)
	defer cancel()

	start := time.Now()
	o.outcome, err = o.bench.Observe(ctx, o.scenario, judge.ChildrenFirst)
	if err != nil {
		return err
	}
	t.Logf("%s took %.0f s: lost %v, unmounted %v, failures %.200q",
		o.scenario.Name, time.Since(start).Seconds(), o.outcome.Lost, o.outcome.Unmounted, o.outcome.New.Failures)

	if err := o.scenario.Write(o.folder); err != nil {
		return err
	}
	return o.outcome.Keep(o.folder)
}

// retryUnconfirmedErrors runs the scenario in other ways that could confirm an error which looks false.
func (o *observation) retryUnconfirmedErrors(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()

	// An object that every sync deletes may be lost only in the next sync.
	if o.outcome.NextSync == nil && slices.ContainsFunc(o.verdict().FalseErrors, judge.Finding.AboutEverySync) {
		o.outcome.NextSync, err = o.bench.Follow(ctx, o.scenario, judge.Plan{Final: o.scenario.New, SyncAtEnd: true})
		if err != nil {
			return err
		}
	}

	// Flux ignores an edited chart that keeps its version, so only a new installation can fail on it.
	if o.outcome.Installed == nil && len(o.verdict().FalseErrors) > 0 && o.scenario.KeepsChartVersion() {
		newInstallation := o.scenario
		newInstallation.Old = o.scenario.New
		outcome, err := o.bench.Observe(ctx, newInstallation, judge.ChildrenFirst)
		if err != nil {
			return err
		}
		o.outcome.Installed = &outcome.Old
	}

	// Some changes do harm only if parents are reconciled before their children.
	verdict := o.verdict()
	if o.outcome.ParentsFirst == nil && len(verdict.FalseErrors)+len(verdict.Races) > 0 {
		o.outcome.ParentsFirst, err = o.bench.Observe(ctx, o.scenario, judge.ParentsFirst)
	}

	// Store the earlier runs even if the last one has failed.
	return cmp.Or(err, o.outcome.Keep(o.folder))
}

// verdict compares the findings with the outcome so far.
func (o *observation) verdict() judge.Verdict {
	return judge.Judge(o.scenario, o.report.Findings, o.outcome)
}

// count adds the scenario to rows of the summary.
func (o *observation) count(rows ...string) {
	o.counts.add(o.scenario.Name, rows...)
}

// describe returns the change, its outcome and the given findings, for a failure message.
func (o *observation) describe(findings []judge.Finding) string {
	var text strings.Builder
	text.WriteString(o.folder)
	fmt.Fprintf(&text, "\n  change: %s", o.scenario.Why)
	fmt.Fprintf(&text, "\n  lost: %v, unmounted: %v", o.outcome.Lost, o.outcome.Unmounted)
	fmt.Fprintf(&text, "\n  failures: %.400q", o.outcome.New.Failures)
	fmt.Fprintf(&text, "\n  exit code: %d", o.report.ExitCode)
	for _, finding := range findings {
		fmt.Fprintf(&text, "\n  finding: %s", finding)
	}
	return text.String()
}
