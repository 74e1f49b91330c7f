package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// Run compares two revisions. The result of the comparison has only what the change introduces.
func Run(
	ctx context.Context,
	base, head compare.Revision,
	history History,
	charts compare.ChartHistory,
) (*compare.Comparison, error) {
	c, err := compare.Run(ctx, base, head)
	if err != nil {
		return nil, err
	}

	repaired := slices.DeleteFunc(c.Gaps(), func(g compare.Gap) bool { return !g.IsRepaired() })
	withoutNamespace := c.NamespaceGaps()
	runWithPending(ctx, c)
	lint.RunWithRecovery(c.Result.Entries, func() { err = addPackagedLosses(ctx, c, charts) })
	if err != nil {
		return nil, err
	}
	if err := compareWithHistory(ctx, c, head, slices.Concat(repaired, withoutNamespace), history); err != nil {
		return nil, err
	}

	noteNeverApplied(c, withoutNamespace)
	lint.RunWithRecovery(c.Result.Entries, func() { reportHidden(c) })
	return c, compare.ContextError(ctx)
}

func runWithPending(ctx context.Context, c *compare.Comparison) {
	runAll(ctx, c)
	if c.Pending != nil {
		runAll(ctx, c.Pending)
		addPending(c)
	}
}

func runAll(ctx context.Context, c *compare.Comparison) {
	guard := func(work func()) { lint.RunWithRecovery(c.Result.Entries, work) }
	var found []Finding
	guard(func() { found = lostParameters(ctx, c, reviewAsUpdates(ctx, c)) })
	for _, check := range allChecks() {
		guard(func() { found = append(found, check(ctx, c)...) })
	}
	guard(func() { mergeFindings(c, found) })
	c.Result.Notes = append(c.Result.Notes, comparedAsInstalls(c)...)
}
