//go:build e2e

package judge_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
)

// The rows of the table. Those about remedies count plans, those about objects revisions, and all others scenarios.
const (
	noOutcome          = "Without an outcome"
	otherSources       = "Not run, since a source is not served"
	changes            = "Changes"
	undecided          = "Undecided after a time-out"
	falseErrors        = "False errors"
	hiddenErrors       = "Errors hidden by another failure"
	races              = "Races that did no harm"
	deferredErrors     = "Errors that only a new cluster bears out"
	nextSyncErrors     = "Errors that only the next sync bears out"
	losses             = "Losses"
	silentLosses       = "Losses that no finding names"
	passedLosses       = "Losses with exit code 0"
	passedLossesStrict = "Losses with exit code 0 although DataLoss is an error"
	failures           = "Failures"
	missedFailures     = "Failures that no finding names"
	passedFailures     = "Failures with exit code 0"
	harmlessChanges    = "Harmless changes"
	harmlessUnchecked  = "Harmless changes with exit code 2"
	followedRemedies   = "Remedies followed"
	workingRemedies    = "Remedies that worked"
	undecidedRemedies  = "Remedies undecided after a time-out"
	incompleteRemedies = "Remedies of changes that need another correction too"
	unknownRemedies    = "Remedies that the suite cannot follow"
	unrunRemedies      = "Remedies without an outcome"
	revisions          = "Revisions compared with build"
	otherObjects       = "Revisions with other objects"
)

// tally has the names of the scenarios in each row.
type tally struct {
	lock sync.Mutex
	rows map[string][]string
}

func (c *tally) add(scenario string, rows ...string) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.rows == nil {
		c.rows = map[string][]string{}
	}
	for _, row := range rows {
		c.rows[row] = append(c.rows[row], scenario)
	}
}

// conclude prints the table, and fails on what only the sum shows.
func (c *tally) conclude(t *testing.T) {
	t.Helper()
	sums := []string{noOutcome, changes, losses, failures, harmlessChanges, followedRemedies, workingRemedies, revisions}
	var table strings.Builder
	for _, row := range []string{
		noOutcome, otherSources, changes, undecided, falseErrors, hiddenErrors, races, deferredErrors, nextSyncErrors,
		losses, silentLosses, passedLosses, passedLossesStrict,
		failures, missedFailures, passedFailures, harmlessChanges, harmlessUnchecked, followedRemedies, workingRemedies, undecidedRemedies,
		incompleteRemedies, unknownRemedies, unrunRemedies, revisions, otherObjects,
	} {
		names := ""
		if !slices.Contains(sums, row) {
			names = strings.Join(slices.Sorted(slices.Values(c.rows[row])), " ")
		}
		fmt.Fprintf(&table, "\n| %s | %d | %s |", row, len(c.rows[row]), names)
	}
	t.Log(table.String())
	if 2*len(c.rows[undecided]) > len(c.rows[changes]) {
		t.Error("most scenarios are undecided")
	}
	if 20*len(c.rows[missedFailures]) > len(c.rows[failures]) {
		t.Error("under 95 % of the failures are reported")
	}
}
