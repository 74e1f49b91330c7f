//go:build e2e

package judge_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
)

// The rows of the summary that TestFlux and TestArgoCD print. A new row also needs a place in rowOrder.
const (
	// These rows count scenarios.
	noOutcome         = "Without an outcome"
	otherSources      = "Not run, since a source is not served"
	changes           = "Changes"
	undecided         = "Undecided after a time-out"
	falseErrors       = "False errors"
	hiddenErrors      = "Errors hidden by another failure"
	races             = "Races that did no harm"
	conditionalLosses = "Losses whose stated condition held"
	deferredErrors    = "Errors that only a new cluster bears out"
	nextSyncErrors    = "Errors that only the next sync bears out"
	losses            = "Losses"
	silentLosses      = "Losses that no finding names"
	passedLosses      = "Losses with exit code 0"
	failures          = "Failures"
	missedFailures    = "Failures that no finding names"
	passedFailures    = "Failures with exit code 0"
	harmlessChanges   = "Harmless changes"
	harmlessUnchecked = "Harmless changes with exit code 2"

	// These rows count the ways to follow the advice on a scenario. Only unknownRemedies counts scenarios.
	followedRemedies   = "Remedies followed"
	workingRemedies    = "Remedies that worked"
	undecidedRemedies  = "Remedies undecided after a time-out"
	incompleteRemedies = "Remedies of changes that need another correction too"
	unknownRemedies    = "Remedies that the suite cannot follow"
	unrunRemedies      = "Remedies without an outcome"

	// These rows count revisions, of which a scenario has two.
	revisions    = "Revisions compared with build"
	otherObjects = "Revisions with other objects"
)

// rowOrder is the order of the summary.
var rowOrder = []string{
	noOutcome, otherSources, changes, undecided,
	falseErrors, hiddenErrors, races, conditionalLosses, deferredErrors, nextSyncErrors,
	losses, silentLosses, passedLosses,
	failures, missedFailures, passedFailures,
	harmlessChanges, harmlessUnchecked,
	followedRemedies, workingRemedies, undecidedRemedies, incompleteRemedies, unknownRemedies, unrunRemedies,
	revisions, otherObjects,
}

// countOnlyRows have too many scenarios to name them.
var countOnlyRows = []string{
	noOutcome, changes, losses, failures, harmlessChanges, followedRemedies, workingRemedies, revisions,
}

// tally has the names of the scenarios in each row.
type tally struct {
	lock sync.Mutex
	rows map[string][]string
}

// add counts a scenario in each of the rows. It is safe for concurrent use.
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

// expectWithinLimits fails the test if too many scenarios are undecided, or too many failures were not predicted.
func (c *tally) expectWithinLimits(t *testing.T) {
	t.Helper()

	limits := []struct {
		row        string
		totalRow   string
		maxPercent int
	}{
		{row: undecided, totalRow: changes, maxPercent: 50},
		{row: missedFailures, totalRow: failures, maxPercent: 5},
	}
	for _, limit := range limits {
		count, total := len(c.rows[limit.row]), len(c.rows[limit.totalRow])
		if 100*count > limit.maxPercent*total {
			t.Errorf("%s: %d of %d, want at most %d%%", limit.row, count, total, limit.maxPercent)
		}
	}
}

// table returns the summary as Markdown rows with a title, a count and the names of the scenarios.
func (c *tally) table() string {
	var table strings.Builder
	for _, row := range rowOrder {
		var names []string
		if !slices.Contains(countOnlyRows, row) {
			names = slices.Sorted(slices.Values(c.rows[row]))
		}
		fmt.Fprintf(&table, "\n| %s | %d | %s |", row, len(c.rows[row]), strings.Join(names, " "))
	}
	return table.String()
}
