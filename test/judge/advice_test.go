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

// failOnLoss is the setting that portcullis init writes.
const failOnLoss = "\nseverity: {DataLoss: error}\n"

// New advice needs a clause that runs it. This test says so without a cluster.
func TestTheSuiteCanFollowEveryRemedy(t *testing.T) {
	binary := program.Command(t)
	for _, s := range append(seeded.WrittenFlux(), seeded.WrittenArgoCD()...) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()

			report := validateChange(t, binary, s, "")
			plans, _, err := judge.Plans(s, report.Findings)
			if err != nil {
				t.Fatalf("%v\n%v", err, report.Findings)
			}

			for _, plan := range plans {
				if plan.SyncAtEnd {
					expectCommitsToPass(t, binary, s, plan)
				}
			}
		})
	}
}

// expectCommitsToPass checks each commit of a plan, with the ignores that its advice gives.
func expectCommitsToPass(t *testing.T, binary string, s judge.Scenario, plan judge.Plan) {
	t.Helper()

	settings := failOnLoss + "ignores: [" + strings.Join(plan.Ignores, ", ") + "]\n"
	for _, revision := range []flux.Files{plan.First, plan.Final} {
		if revision == nil {
			continue
		}

		s.New = revision
		if report := validateChange(t, binary, s, settings); report.ExitCode != 0 {
			t.Errorf("a commit of the advice %q exits with %d: %v", plan.Advice, report.ExitCode, report.Findings)
		}

		s.Old = revision
	}
}

func validateChange(t *testing.T, binary string, s judge.Scenario, settings string) judge.Report {
	t.Helper()

	command, err := judge.NewCommand(binary, s, filepath.Join(t.TempDir(), "case"), settings)
	if err != nil {
		t.Fatal(err)
	}

	report, err := command.Validate(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	return report
}
