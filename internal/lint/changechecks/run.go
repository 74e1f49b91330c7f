package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// Run compares two revisions of a repository and checks the change between them.
// The Result of the returned comparison has only the findings that the change introduces.
//
// The cluster does not always run the base revision. If a part of the base fails, history provides the last commit in
// which it worked. If a chart was edited without a new version, charts provides the commit that Flux has packaged.
func Run(
	ctx context.Context,
	base, head compare.Revision,
	history History,
	charts compare.ChartHistory,
) (*compare.Comparison, error) {
	comparison, err := compare.Run(ctx, base, head)
	if err != nil {
		return nil, err
	}

	// A gap is a part of the base whose objects are unknown. Gaps are read from findings, which the checks rewrite.
	repairedGaps := slices.DeleteFunc(comparison.Gaps(), func(gap compare.Gap) bool { return !gap.IsRepaired() })
	namespaceGaps := comparison.NamespaceGaps()

	runChecksWithPendingCharts(ctx, comparison)

	lint.RunWithRecovery(comparison.Result.Entries, func() { err = addPackagedLosses(ctx, comparison, charts) })
	if err != nil {
		return nil, err
	}

	gaps := slices.Concat(repairedGaps, namespaceGaps)
	if err := compareWithHistory(ctx, comparison, head, gaps, history); err != nil {
		return nil, err
	}
	noteNeverApplied(comparison, namespaceGaps)

	lint.RunWithRecovery(comparison.Result.Entries, func() { addLockedEdits(comparison) })

	// This comes last, because it adds nothing if another finding already blocks the change.
	lint.RunWithRecovery(comparison.Result.Entries, func() { addHiddenObjectFindings(comparison) })

	return comparison, compare.ContextError(ctx)
}

// runChecksWithPendingCharts checks the change as Flux deploys it now. If it edits charts without raising their
// version, it is checked a second time as if those charts were deployed.
func runChecksWithPendingCharts(ctx context.Context, comparison *compare.Comparison) {
	runChecks(ctx, comparison)

	if comparison.Pending != nil {
		runChecks(ctx, comparison.Pending)
		addPendingFindings(comparison)
	}
}

// runChecks runs every check and merges the findings into the result.
// A check that panics is reported as a failure, and the other checks still run.
func runChecks(ctx context.Context, comparison *compare.Comparison) {
	// Admission policies come first, because they replace findings that the other checks read.
	checks := append([]check{checkAdmissionPolicies}, allChecks()...)

	var findings []Finding
	for _, runCheck := range checks {
		lint.RunWithRecovery(comparison.Result.Entries, func() {
			findings = append(findings, runCheck(ctx, comparison)...)
		})
	}

	lint.RunWithRecovery(comparison.Result.Entries, func() { mergeFindings(comparison, findings) })
	noteComparedAsInstalls(comparison)
}
