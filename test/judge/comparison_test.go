//go:build e2e

package judge_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

// This file compares the command's output with what a real controller did, for TestFlux and TestArgoCD.

// predict records the command's report on the change. A report with an error must not have exit code 0.
func (o *observation) predict(t *testing.T) {
	t.Helper()

	o.report = o.runValidate(t)
	if o.report.ExitCode != 0 {
		return
	}

	if slices.ContainsFunc(o.report.Findings, func(f judge.Finding) bool { return f.Severity == "error" }) {
		t.Errorf("an error with exit code 0: %s", o.describe(o.report.Findings))
	}
}

// expectFindingsToMatch fails on a false error and on a loss that the command lets through. It counts all else.
func (o *observation) expectFindingsToMatch(t *testing.T) {
	t.Helper()

	if o.bench != nil {
		if err := o.retryUnconfirmedErrors(t.Context()); err != nil {
			t.Errorf("%s: running the scenario again: %v", o.folder, err)
		}
	}

	verdict := o.verdict()
	allFindings := o.report.Findings
	lost := len(verdict.Losses) > 0
	passed := o.report.ExitCode == 0
	harmless := !lost && len(o.outcome.New.Failures) == 0

	rules := []struct {
		row    string // The row of the summary that counts the scenario.
		when   bool
		report func(format string, args ...any)
		show   []judge.Finding
	}{
		// These fail the test.
		{row: falseErrors, when: len(verdict.FalseErrors) > 0, report: t.Errorf, show: verdict.FalseErrors},
		{row: silentLosses, when: len(verdict.SilentLosses) > 0, report: t.Errorf, show: allFindings},
		{row: passedLosses, when: lost && passed, report: t.Errorf, show: allFindings},

		// These are logged.
		{row: undecided, when: len(verdict.TimeOuts) > 0, report: t.Logf, show: allFindings},
		{row: hiddenErrors, when: len(verdict.Hidden) > 0, report: t.Logf, show: verdict.Hidden},
		{row: races, when: len(verdict.Races) > 0, report: t.Logf, show: verdict.Races},
		{row: conditionalLosses, when: len(verdict.Conditional) > 0, report: t.Logf, show: verdict.Conditional},
		{row: deferredErrors, when: len(verdict.Deferred) > 0, report: t.Logf, show: verdict.Deferred},
		{row: missedFailures, when: verdict.Failed && !verdict.Reported, report: t.Logf, show: allFindings},
		{row: harmlessUnchecked, when: harmless && o.report.ExitCode == 2, report: t.Logf, show: allFindings},

		// These are only counted.
		{row: changes, when: true},
		{row: nextSyncErrors, when: len(verdict.AtNextSync) > 0},
		{row: losses, when: lost},
		{row: failures, when: verdict.Failed},
		{row: passedFailures, when: verdict.Failed && passed},
		{row: harmlessChanges, when: harmless},
	}
	for _, rule := range rules {
		if !rule.when {
			continue
		}
		o.count(rule.row)
		if rule.report != nil {
			rule.report("%s: %s", rule.row, o.describe(rule.show))
		}
	}
}

// expectBuildToMatch fails if "portcullis build" prints other objects for a revision than the controller applied.
func (o *observation) expectBuildToMatch(t *testing.T, revision string, files flux.Files, state judge.State) {
	t.Helper()

	fullyApplied := len(state.Applied) > 0 && len(state.Failures) == 0
	if !fullyApplied || o.scenario.DependsOnHistory() {
		return
	}

	built, err := o.runBuild(t, o.scenario, revision)
	if err != nil {
		t.Errorf("%s/%s: running build: %v", o.folder, revision, err)
		return
	}
	built = slices.DeleteFunc(built, func(object map[string]any) bool {
		return judge.AppliedByHand(object, state, files)
	})

	o.count(revisions)
	if differences := judge.Differences(built, state.Applied); len(differences) > 0 {
		o.count(otherObjects)
		t.Errorf("%s/%s: the built objects differ from the applied ones\n  change: %s\n  %s",
			o.folder, revision, o.scenario.Why, strings.Join(differences, "\n  "))
	}
}

// runValidate runs "portcullis validate --base" with the default settings.
func (o *observation) runValidate(t *testing.T) judge.Report {
	t.Helper()

	command, err := judge.NewCommand(o.binary, o.scenario, filepath.Join(t.TempDir(), "case"), "")
	if err != nil {
		t.Errorf("%s: writing the scenario: %v", o.folder, err)
		return judge.Report{}
	}

	report, err := command.Validate(t.Context())
	if err != nil {
		t.Errorf("%s: running validate: %v", o.folder, err)
	}
	return report
}

// runBuild runs "portcullis build" on the revision "old" or "new".
func (o *observation) runBuild(t *testing.T, scenario judge.Scenario, revision string) ([]map[string]any, error) {
	t.Helper()

	command, err := judge.NewCommand(o.binary, scenario, filepath.Join(t.TempDir(), "case"), "")
	if err != nil {
		return nil, err
	}
	return command.Build(t.Context(), revision)
}
