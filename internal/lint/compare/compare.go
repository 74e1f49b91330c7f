// Package compare judges the change between two revisions of a repository: which findings are new, which updates the API server
// refuses, what is deleted, and which written line causes each difference.
package compare

import (
	"context"
	"fmt"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Revision is one state of a repository, with the options to check it.
type Revision struct {
	Snapshot *repo.Snapshot
	Options  lint.Options
	// CRDs are known to every cluster, in addition to those that it applies.
	CRDs []*unstructured.Unstructured

	fleet      *lint.Fleet
	signatures *memo.Map[*lint.Entry, string]
	targets    *memo.Map[string, memo.Digest]
}

func (r Revision) opened() Revision {
	r.Options.Keep = true
	r.fleet, r.signatures, r.targets = lint.NewFleet(r.Snapshot, r.Options), &memo.Map[*lint.Entry, string]{}, &memo.Map[string, memo.Digest]{}
	return r
}

// Comparison is the outcome of Run.
type Comparison struct {
	// Result has the entries of the new revision with their new findings, and one for each removed resource with a hazard.
	Result *lint.Result

	base, head *side
	// changes are the objects that are added, changed or removed.
	changes []*change
	// upgrades holds the releases whose inputs changed and that are rendered on both sides, by their new side.
	upgrades map[*release]*upgrade
	masker   func() *diff.Masker
}

// change is one object in both revisions. Before or after is nil if it is added or removed.
type change struct {
	before, after *node
	// fields are the differences that random output does not explain, and random counts the others.
	fields []diff.Field
	random int
}

// Run checks what differs between two revisions. A cluster that a changed input reaches is checked whole on both sides.
func Run(ctx context.Context, base, head Revision) (*Comparison, error) {
	stale, deployed := unbumped{}, head
	deployed.Options.ChartFiles = stale.chartFiles(base.Snapshot.Files)
	before, after := base.opened(), deployed.opened()
	reached, err := reachedClusters(ctx, before, after)
	if err != nil {
		return nil, err
	}
	stale.add(before, after)
	c, err := judge(ctx, before, after, reached)
	if err != nil || len(stale) == 0 {
		return c, err
	}
	written, err := judge(ctx, base.opened(), head.opened(), stale.clusters())
	if err != nil {
		return nil, err
	}
	c.reportUnbumped(ctx, stale, written)
	return c, interrupted(ctx)
}

// judge runs all checks of a change on some clusters.
func judge(ctx context.Context, base, head Revision, reached map[string]bool) (*Comparison, error) {
	c, err := check(ctx, base, head, reached)
	if err != nil {
		return nil, err
	}
	c.masker = sync.OnceValue(c.newMasker)
	for _, check := range changeChecks() {
		lint.Guard(c.Result.Entries, func() { check(c, ctx) })
	}
	return c, interrupted(ctx)
}

// changeChecks are the checks of two revisions, in their order. The findings of those after dropExisting are new by their nature.
func changeChecks() []func(*Comparison, context.Context) {
	return []func(*Comparison, context.Context){
		(*Comparison).buildSteps,
		(*Comparison).reportVersions,
		(*Comparison).reviewAsUpdates,
		(*Comparison).dropExisting,
		(*Comparison).reportGaps,
		(*Comparison).reportBumps,
		(*Comparison).reportUpgradeFaults,
		(*Comparison).reportUpdates,
		(*Comparison).reportSyncs,
		(*Comparison).reportUpgradeRecreations,
		(*Comparison).reportRemediations,
		(*Comparison).reportTakeovers,
		(*Comparison).reportDeletions,
		(*Comparison).reportResourceChanges,
		(*Comparison).reportSelfUpdates,
		(*Comparison).reportStepRefusals,
		(*Comparison).reportSelectors,
		(*Comparison).reportEmptyVolumes,
		(*Comparison).reportDetachedData,
		(*Comparison).reportVolumeUse,
		(*Comparison).reportUnlisted,
		(*Comparison).reportBrokenReferences,
		(*Comparison).reportEarlyNeeds,
	}
}

func (c *Comparison) reportBumps(ctx context.Context) {
	c.eachUpgrade(func(u *upgrade) { c.reportBump(ctx, u) })
}

func check(ctx context.Context, base, head Revision, reached map[string]bool) (*Comparison, error) {
	for _, revision := range []Revision{head, base} {
		if err := revision.fleet.Check(ctx, func(cluster string) bool { return reached[cluster] }); err != nil {
			return nil, err
		}
	}
	after := head.fleet.Result()
	c := &Comparison{Result: after, base: newSide(base, base.fleet.Result()), head: newSide(head, after), upgrades: map[*release]*upgrade{}}
	c.base.isBase, c.base.other, c.head.other = true, c.head, c.base
	alignClusters(c.base, c.head)
	markSame(c.base, c.head)
	renderChanged(ctx, c.base, c.head)
	pair(c.base, c.head)
	c.base.markUnknownClusters()
	c.head.markUnknownClusters()
	addPlainSources(ctx, c.base, c.head)
	c.base.pairEmptyApplications()
	c.head.pairEmptyApplications()
	for _, r := range c.head.releases {
		if !r.same && r.Rendered != nil && r.twin != nil && r.twin.Rendered != nil {
			c.upgrades[r] = &upgrade{before: r.twin, after: r}
		}
	}
	for _, n := range c.head.nodes {
		if ch := changeOf(n); n.compared() && (n.twin == nil || len(ch.fields)+ch.random > 0) {
			c.changes = append(c.changes, ch)
		}
	}
	for _, n := range c.base.nodes {
		if n.twin == nil && n.compared() {
			c.changes = append(c.changes, &change{before: n})
		}
	}
	return c, nil
}

func (c *Comparison) eachUpgrade(do func(*upgrade)) {
	parallel(c.head.releases, func(r *release) {
		if u := c.upgrades[r]; u != nil {
			do(u)
		}
	})
}

// upgradeOf returns the upgrade of the release that renders an object of either side, if there is one.
func (c *Comparison) upgradeOf(n *node) *upgrade {
	if n.release != nil && n.side == c.base {
		return c.upgrades[n.release.twin]
	}
	return c.upgrades[n.release]
}

// parallel passes a panic on to its caller, where it can become a finding.
func parallel[T any](items []T, do func(T)) {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, item := range items {
		group.Go(func() (err error) {
			defer func() {
				if cause := recover(); cause != nil {
					err = fmt.Errorf("%v", cause)
				}
			}()
			do(item)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		panic(err)
	}
}

func interrupted(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("interrupted: %w", err)
	}
	return nil
}
