package judge_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// The suite tries the command's advice on real controllers, so every phrase of the advice needs an entry in
// clauses.go. This test finds a missing entry without a cluster. The scenarios are in seeded/written.go.
func TestTheSuiteCanFollowEveryRemedy(t *testing.T) {
	binary := program.Command(t)
	for _, scenario := range append(seeded.WrittenFlux(), seeded.WrittenArgoCD()...) {
		t.Run(scenario.Name, func(t *testing.T) {
			t.Parallel()

			report := validateChange(t, binary, scenario, "")
			plans, _, err := judge.Plans(scenario, report.Findings)
			if err != nil {
				t.Fatalf("Plans() error = %v, want a clause for each remedy of:\n%v", err, report.Findings)
			}

			// A plan ends with a sync if it repairs an object that every sync deletes. The user must be able
			// to merge each commit of that repair.
			for _, plan := range plans {
				if plan.SyncAtEnd {
					expectCommitsToPass(t, binary, scenario, plan)
				}
			}
		})
	}
}

// expectCommitsToPass checks each commit of a plan, with the ignores that its advice gives.
func expectCommitsToPass(t *testing.T, binary string, scenario judge.Scenario, plan judge.Plan) {
	t.Helper()

	settings := "\nignores: [" + strings.Join(plan.Ignores, ", ") + "]\n"
	for _, revision := range []flux.Files{plan.First, plan.Final} {
		if revision == nil {
			continue // The plan has no commit before the change.
		}

		scenario.New = revision
		report := validateChange(t, binary, scenario, settings)
		if report.ExitCode != 0 {
			t.Errorf("exit code = %d, want 0 for each commit of the advice %q; findings: %v",
				report.ExitCode, plan.Advice, report.Findings)
		}

		scenario.Old = revision
	}
}

// validateChange runs "portcullis validate --base" on a scenario, with further lines of .portcullis.yaml.
func validateChange(t *testing.T, binary string, scenario judge.Scenario, settings string) judge.Report {
	t.Helper()

	command, err := judge.NewCommand(binary, scenario, filepath.Join(t.TempDir(), "case"), settings)
	if err != nil {
		t.Fatalf("writing the scenario: %v", err)
	}

	report, err := command.Validate(t.Context())
	if err != nil {
		t.Fatalf("running validate: %v", err)
	}

	return report
}
