package upgrade_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

func TestHistoryKeepsTheLastAttemptOfEachStepAndDropsACanceledHop(t *testing.T) {
	history := upgrade.History(nil).Planned("10.3.0", []string{"10.4.1", "10.5.0"})

	// The backup outlasts its window twice, so the preparation runs three times.
	for _, start := range []int64{0, 10, 20} {
		history.Enter("10.4.1", v2alpha1.UpgradeWindow, atMinute(start))
		history.Enter("10.4.1", v2alpha1.UpgradePreflight, atMinute(start+1))
		history.Pass("10.4.1", v2alpha1.UpgradePreflight, atMinute(start+2), "")
		history.Enter("10.4.1", v2alpha1.UpgradeBackup, atMinute(start+3))
	}
	// Entering the current step again keeps its start.
	history.Enter("10.4.1", v2alpha1.UpgradePreMigrations, atMinute(25))
	history.Enter("10.4.1", v2alpha1.UpgradePreMigrations, atMinute(26))

	want := []string{
		"10.3.0 to 10.4.1",
		"  Window from 20 to 21",
		"  Preflight from 21 to 22",
		"  Backup from 23 to 25",
		"  PreMigrations from 25",
		"10.4.1 to 10.5.0",
	}
	if diff := cmp.Diff(want, historyLines(history)); diff != "" {
		t.Errorf("history during the first hop (-want +got):\n%s", diff)
	}

	// The first hop ends, and the user cancels the second while it waits for its window.
	history.Finish("10.4.1", atMinute(30))
	history.Enter("10.5.0", v2alpha1.UpgradeWindow, atMinute(30))
	history = history.Planned("10.4.1", nil)

	want = []string{
		"10.3.0 to 10.4.1",
		"  Window from 20 to 21",
		"  Preflight from 21 to 22",
		"  Backup from 23 to 25",
		"  PreMigrations from 25 to 30",
	}
	if diff := cmp.Diff(want, historyLines(history)); diff != "" {
		t.Errorf("history after the cancellation (-want +got):\n%s", diff)
	}
}

// atMinute returns a time in minutes since the epoch.
func atMinute(minute int64) time.Time { return time.Unix(minute*60, 0) }

// historyLines returns a line for each hop and each of its steps, with times in minutes.
func historyLines(history upgrade.History) []string {
	var lines []string
	for _, hop := range history {
		lines = append(lines, hop.From+" to "+hop.Version)
		for _, step := range hop.Steps {
			line := fmt.Sprintf("  %s from %d", step.Step, step.StartedAt.Unix()/60)
			if step.FinishedAt != nil {
				line += fmt.Sprintf(" to %d", step.FinishedAt.Unix()/60)
			}
			lines = append(lines, line)
		}
	}

	return lines
}
