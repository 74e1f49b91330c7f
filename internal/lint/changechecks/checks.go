// Package changechecks judges the change between two revisions: which updates the API server refuses, what data is lost, and what
// the change breaks in other objects. Each check returns findings and edits none; merge.go decides which of them replace others.
package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// check returns the findings of a comparison. They are new by their nature.
type check func(context.Context, *compare.Comparison) []Finding

// all returns the checks. Of two findings that say the same, that of the earlier check stays.
func all() []check {
	return []check{
		refusedAdmissions,
		gitLabUpgrades,
		uncomparedBuilds,
		uncomparedReleases,
		chartBumps,
		upgradeFaults,
		updates,
		forcedUpgrades,
		syncs,
		upgradeRecreations,
		remediations,
		takeovers,
		deletions,
		resourceChanges,
		selfUpdates,
		stepRefusals,
		narrowedSelectors,
		emptyVolumes,
		detachedData,
		volumeUse,
		unlistedManifests,
		brokenReferences,
		earlyNeeds,
		undeployedCharts,
	}
}

// Run compares two revisions. The result of the comparison has only what the change introduces.
func Run(ctx context.Context, base, head compare.Revision) (*compare.Comparison, error) {
	c, err := compare.Run(ctx, base, head)
	if err != nil {
		return nil, err
	}
	runAll(ctx, c)
	if c.Pending != nil {
		runAll(ctx, c.Pending)
		addPending(c)
	}
	return c, compare.Interrupted(ctx)
}

func runAll(ctx context.Context, c *compare.Comparison) {
	guard := func(work func()) { lint.Guard(c.Result.Entries, work) }
	guard(func() { reviewAsUpdates(ctx, c) })
	guard(c.HideExisting)
	var found []Finding
	for _, check := range all() {
		guard(func() { found = append(found, check(ctx, c)...) })
	}
	guard(func() { merge(c, found) })
	c.Result.Notes = append(c.Result.Notes, comparedAsInstalls(c)...)
}
