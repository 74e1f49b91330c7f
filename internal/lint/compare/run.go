package compare

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
)

// Run compares the base revision, which the clusters run, with the head revision, which has the change.
// Each cluster that the change affects is rendered and checked as a whole, in both revisions.
func Run(ctx context.Context, base, head Revision) (*Comparison, error) {
	head.Options.BaseFiles = base.Snapshot.Files

	c, err := compareAsDeployed(ctx, base, head)
	if err != nil {
		return nil, err
	}
	if len(c.unbumped) == 0 {
		return c, nil
	}

	// Some charts were edited without a new version. Compare again with those edits, since a later commit deploys them.
	c.Pending, err = compareWithSteps(ctx, base.open(), head.open(), c.unbumped.clusters())

	return c, err
}

// compareAsDeployed compares the base with the head as the controllers would deploy it. In particular, Flux keeps the
// old content of a chart whose version has not changed.
func compareAsDeployed(ctx context.Context, base, head Revision) (*Comparison, error) {
	// Both maps are empty while affectedClusters surveys the revisions, and are filled before the head is checked.
	unbumped := unbumpedReleases{}
	running := runningCharts{}
	head.Options.ChartFiles = unbumped.chartFiles(base)
	head.Options.RunningChart = running.versionOf

	base = base.open()
	head = head.open()

	clusters, err := affectedClusters(ctx, base, head)
	if err != nil {
		return nil, err
	}

	unbumped.collect(base, head)
	running.collect(base)

	c, err := compareWithSteps(ctx, base, head, clusters)
	if err != nil {
		return nil, err
	}

	c.unbumped = unbumped

	// These files follow from findings, so collect them before an ignore rule can remove a finding.
	for _, entry := range c.Head.Entries {
		c.readByUnbuilt = append(c.readByUnbuilt, c.Head.files.readByUnbuilt(entry)...)
		for _, f := range entry.Findings {
			c.readByUnbuilt = append(c.readByUnbuilt, c.Head.readBehind(entry, f)...)
		}
	}
	c.findChangesInUnknownEnvironments()

	return c, nil
}

// compareWithSteps compares the given clusters, and builds the intermediate states between the two revisions.
func compareWithSteps(ctx context.Context, base, head Revision, clusters map[string]bool) (*Comparison, error) {
	c, err := compareClusters(ctx, base, head, clusters)
	if err != nil {
		return nil, err
	}

	c.Masker = lint.ChangeMasker(slices.Concat(c.Base.Entries, c.Head.Entries))
	lint.RunWithRecovery(c.Result.Entries, func() { c.buildSteps(ctx) })

	return c, ContextError(ctx)
}

// compareClusters checks the given clusters in both revisions, pairs their objects, and collects the differences.
func compareClusters(ctx context.Context, base, head Revision, clusters map[string]bool) (*Comparison, error) {
	isSelected := func(cluster string) bool { return clusters[cluster] }
	for _, revision := range []Revision{head, base} {
		if err := revision.fleet.Check(ctx, isSelected); err != nil {
			return nil, err
		}
	}

	c := newComparison(base, head)

	// Rendering an upgrade can change the objects of a release, so it comes before the objects are paired.
	c.Base.renamedClusters = findRenamedClusters(c.Base, c.Head)
	pairUnchangedReleases(c.Base, c.Head)
	renderChanged(ctx, c.Base, c.Head)
	pairSides(c.Base, c.Head)

	// An Application of an ApplicationSet can stay unpaired although it is neither added nor removed.
	c.Base.markUnknownClusters()
	c.Head.markUnknownClusters()
	c.Base.pairEmptyApplications()
	c.Head.pairEmptyApplications()
	c.BehindPlaceholders = c.Base.markPlaceholders()

	c.updateReleaseStates()
	c.Upgrades = c.findUpgrades(ctx)
	c.Changes = c.findChanges()

	return c, nil
}

// newComparison builds the object trees of two checked revisions. Their objects are not paired yet.
func newComparison(base, head Revision) *Comparison {
	baseResult := base.fleet.Result()
	headResult := head.fleet.Result()

	baseScopes := lint.NewScopes(baseResult.Entries, base.Options)
	headScopes := lint.NewScopes(headResult.Entries, head.Options)
	base.scopes = append(slices.Clip(base.scopes), baseScopes, headScopes)
	head.scopes = append(slices.Clip(head.scopes), headScopes, baseScopes)

	files := newFileChanges(base, head)
	c := &Comparison{
		Result: headResult,
		Base:   newSide(base, baseResult.Entries, files),
		Head:   newSide(head, headResult.Entries, files),
	}
	c.existing = sync.OnceValue(c.findExisting)

	c.Base.IsBase = true
	c.Base.Other = c.Head
	c.Head.Other = c.Base

	return c
}

// updateReleaseStates gives the state Unchanged to exactly those head releases that have the same inputs in the base.
func (c *Comparison) updateReleaseStates() {
	for _, release := range c.Head.Releases {
		if release.HasSameInputs {
			release.Entry.State = lint.Unchanged
		} else if release.Entry.State == lint.Unchanged {
			release.Entry.State = lint.Checked
		}
	}
}

// findUpgrades returns the releases whose inputs changed and that render in both revisions.
func (c *Comparison) findUpgrades(ctx context.Context) map[*ReleaseNode]*Upgrade {
	upgrades := map[*ReleaseNode]*Upgrade{}
	for _, release := range c.Head.Releases {
		if !release.HasSameInputs && release.isRenderedInBothRevisions() {
			upgrades[release] = newUpgrade(ctx, release.InOtherRevision, release)
		}
	}

	return upgrades
}

// findChanges returns the added and changed objects, followed by the removed objects.
func (c *Comparison) findChanges() []*Change {
	var changes []*Change
	for _, n := range c.Head.Nodes {
		if !n.IsCompared() || n.isLeftOut() {
			continue
		}

		change := ChangeOf(n)
		isAdded := n.InOtherRevision == nil
		if isAdded || len(change.Fields) > 0 || change.Random > 0 || len(change.regeneratedFields()) > 0 {
			changes = append(changes, change)
		}
	}

	for _, n := range c.Base.Nodes {
		isRemoved := n.InOtherRevision == nil || n.InOtherRevision.isLeftOut()
		if isRemoved && n.IsCompared() {
			changes = append(changes, &Change{Before: n})
		}
	}

	return changes
}

// forEachParallel calls visit for each item, on all cores. It passes a panic on to the calling goroutine, where the
// panic can be recovered and reported as a finding.
func forEachParallel[T any](ctx context.Context, items []T, visit func(T)) {
	err := parallel.Each(ctx, len(items), func(_ context.Context, i int) (err error) {
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("%v", cause)
			}
		}()

		visit(items[i])

		return nil
	})
	if err != nil && ctx.Err() == nil {
		panic(err)
	}
}

// ContextError returns an "interrupted" error if the context has ended, and nil otherwise.
func ContextError(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("interrupted: %w", err)
	}

	return nil
}
