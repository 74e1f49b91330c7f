// Package compare pairs the clusters of two revisions: which objects change, which are deleted,
// which findings are new, and which written line causes each difference. Package changechecks
// judges the result.
package compare

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Revision is one state of a repository, with the options to check it.
type Revision struct {
	Snapshot  *repo.Snapshot
	Options   lint.Options
	Assembler Assembler
	// CRDs are known to every cluster, in addition to those that it applies.
	CRDs []*unstructured.Unstructured
	// Checkout returns what Git and the pipeline say about the branches. It is set for the new revision of a change.
	Checkout func() remote.Checkout
	// Unchanged reports whether the new revision has a regular file as this one does. If it is nil, both are read.
	Unchanged func(name string) bool
	// CountsAsExisting reports whether a finding that this base has too counts as existing. If it is nil, each does.
	CountsAsExisting func(lint.Finding) bool

	fleet Fleet
	// scopes are those of the revision and of the other one. A step takes them over, since it has
	// only a part of its cluster.
	scopes     []*lint.Scopes
	signatures *memo.Map[*lint.Entry, signature]
	targets    *memo.Map[string, memo.Digest]
}

func (r Revision) opened() Revision {
	r.Options.Keep = true
	r.fleet, r.signatures, r.targets = r.Assembler.Open(
		r.Snapshot,
		r.Options,
	), &memo.Map[*lint.Entry, signature]{}, &memo.Map[string, memo.Digest]{}
	return r
}

// Comparison is the outcome of Run.
type Comparison struct {
	// Result has the entries of the new revision with their new findings, and one for each removed
	// resource with a hazard.
	Result *lint.Result

	// Pending is the comparison with the charts in Git that Flux does not package again, or nil if there are none.
	Pending *Comparison

	// Earlier are the comparisons that stand in for the gaps of this one.
	Earlier []EarlierComparison

	Base, Head *Side
	// Changes are the objects that are added, changed or removed.
	Changes []*Change
	// BehindPlaceholders has an Application of the base for each ApplicationSet whose change a placeholder hides.
	BehindPlaceholders []*Node
	// Upgrades holds the releases whose inputs changed and that are rendered on both sides, by their new side.
	Upgrades map[*ReleaseNode]*Upgrade
	// Masker knows the secrets of both revisions.
	Masker *lint.Masker

	unbumped unbumped
	// readByUnbuilt are the changed files that a part which is not built may read.
	readByUnbuilt []string
	// old says for each finding of an entry whether HideExisting removes it.
	old func() map[*lint.Entry][]bool
}

// EarlierComparison is the comparison with a revision before the base, in which the build or release of a gap still worked.
type EarlierComparison struct {
	*Comparison
	Gap Gap
}

// Change is one object in both revisions. Before or after is nil if it is added or removed.
type Change struct {
	Before, After *Node
	// Fields are the differences that random output does not explain, and random counts the others.
	Fields []diff.Field
	Random int
}

// Run checks what differs between two revisions. A cluster that a changed input reaches is checked whole on both sides.
func Run(ctx context.Context, base, head Revision) (*Comparison, error) {
	c, err := runDeployed(ctx, base, head)
	if err != nil || len(c.unbumped) == 0 {
		return c, err
	}
	c.Pending, err = checkWithSteps(ctx, base.opened(), head.opened(), c.unbumped.clusters())
	return c, err
}

// runDeployed is Run without the Pending comparison.
func runDeployed(ctx context.Context, base, head Revision) (*Comparison, error) {
	stale := unbumped{}
	deployed := head
	deployed.Options.ChartFiles = stale.chartFiles(base)
	running := runningCharts{}
	deployed.Options.RunningChart = running.versionOf
	before := base.opened()
	after := deployed.opened()
	reached, err := reachedClusters(ctx, before, after)
	if err != nil {
		return nil, err
	}

	stale.add(before, after)
	running.add(before)
	c, err := checkWithSteps(ctx, before, after, reached)
	if err != nil {
		return nil, err
	}

	c.unbumped = stale
	for _, e := range c.Head.Entries { // Later, an ignore may have removed the finding that tells.
		c.readByUnbuilt = append(c.readByUnbuilt, c.Head.files.readByUnbuilt(e)...)
	}

	return c, nil
}

func checkWithSteps(ctx context.Context, base, head Revision, reached map[string]bool) (*Comparison, error) {
	c, err := check(ctx, base, head, reached)
	if err != nil {
		return nil, err
	}
	c.Masker = lint.ChangeMasker(slices.Concat(c.Base.Entries, c.Head.Entries))
	lint.RunWithRecovery(c.Result.Entries, func() { c.buildSteps(ctx) })
	return c, ContextError(ctx)
}

// MaskResult gives the output the secrets of every revision that was compared. Call it once the
// Result has all its entries.
func (c *Comparison) MaskResult() {
	if len(c.Earlier) > 0 {
		entries := slices.Concat(c.Base.Entries, c.Head.Entries)
		for _, earlier := range c.Earlier {
			entries = append(entries, earlier.Base.Entries...)
		}
		c.Masker = lint.ChangeMasker(entries)
	}
	c.Result.MaskWith(c.Masker)
}

// FieldMasker returns what prints the values of fields without secrets.
func (c *Comparison) FieldMasker() *diff.Masker { return diff.NewMasker(c.Masker.Redactor()) }

// Clusters returns a checked cluster of the new revision and its counterpart in the base. Either is
// nil if there is none.
func (c *Comparison) Clusters(name string) (base, head *lint.Cluster) {
	oldName := name
	for old, renamed := range c.Base.renamed {
		if renamed == name {
			oldName = old
		}
	}
	return c.Base.fleet.Revisit(oldName), c.Head.fleet.Revisit(name)
}

func check(ctx context.Context, base, head Revision, reached map[string]bool) (*Comparison, error) {
	for _, revision := range []Revision{head, base} {
		if err := revision.fleet.Check(ctx, func(cluster string) bool { return reached[cluster] }); err != nil {
			return nil, err
		}
	}

	before := base.fleet.Result()
	after := head.fleet.Result()
	old := lint.NewScopes(before.Entries, base.Options)
	next := lint.NewScopes(after.Entries, head.Options)
	base.scopes, head.scopes = append(slices.Clip(base.scopes), old, next), append(slices.Clip(head.scopes), next, old)
	c := &Comparison{
		Result:   after,
		Base:     newSide(base, before.Entries),
		Head:     newSide(head, after.Entries),
		Upgrades: map[*ReleaseNode]*Upgrade{},
	}
	c.Base.IsBase, c.Base.Other, c.Head.Other = true, c.Head, c.Base
	c.Base.files = newFileChanges(base, head)
	c.Head.files = c.Base.files
	c.old = sync.OnceValue(c.findOld)
	alignClusters(c.Base, c.Head)
	markSame(c.Base, c.Head)
	renderChanged(ctx, c.Base, c.Head)
	pair(c.Base, c.Head)
	c.Base.markUnknownClusters()
	c.Head.markUnknownClusters()
	c.Base.pairEmptyApplications()
	c.Head.pairEmptyApplications()
	c.BehindPlaceholders = c.Base.markPlaceholders()
	for _, r := range c.Head.Releases {
		if r.HasSameInputs {
			r.Entry.State = lint.Unchanged
		} else if r.Entry.State == lint.Unchanged {
			r.Entry.State = lint.Checked
		}
		if !r.HasSameInputs && r.Rendered != nil && r.InOtherRevision != nil && r.InOtherRevision.Rendered != nil {
			c.Upgrades[r] = newUpgrade(ctx, r.InOtherRevision, r)
		}
	}

	for _, n := range c.Head.Nodes {
		if !n.IsCompared() || n.isLeftOut() {
			continue
		}
		if ch := ChangeOf(n); n.InOtherRevision == nil || len(ch.Fields)+ch.Random+len(ch.regenerated()) > 0 {
			c.Changes = append(c.Changes, ch)
		}
	}

	for _, n := range c.Base.Nodes {
		isRemoved := n.InOtherRevision == nil || n.InOtherRevision.isLeftOut()
		if isRemoved && n.IsCompared() {
			c.Changes = append(c.Changes, &Change{Before: n})
		}
	}

	return c, nil
}

// ForEachUpgrade calls a function for each of the Upgrades, on all cores.
func (c *Comparison) ForEachUpgrade(ctx context.Context, do func(*Upgrade)) {
	forEachParallel(ctx, c.Head.Releases, func(r *ReleaseNode) {
		if u := c.Upgrades[r]; u != nil {
			do(u)
		}
	})
}

// UpgradeOf returns the upgrade of the release that renders an object of either side, if there is one.
func (c *Comparison) UpgradeOf(n *Node) *Upgrade {
	if n.Release != nil && n.Side == c.Base {
		return c.Upgrades[n.Release.InOtherRevision]
	}
	return c.Upgrades[n.Release]
}

// forEachParallel calls a function for each item, on all cores. It passes a panic on to its caller, where it can become a finding.
func forEachParallel[T any](ctx context.Context, items []T, do func(T)) {
	err := parallel.Each(ctx, len(items), func(_ context.Context, i int) (err error) {
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("%v", cause)
			}
		}()
		do(items[i])
		return nil
	})
	if err != nil && ctx.Err() == nil {
		panic(err)
	}
}

// ContextError returns the error of a context that has ended.
func ContextError(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("interrupted: %w", err)
	}
	return nil
}

// ResourceChange has the resources of one Checker in one cluster, in both revisions.
type ResourceChange struct {
	Before, After []*unstructured.Unstructured
	// Updates maps a resource of Before to its changed revision in After, where that is applied to it.
	Updates map[*unstructured.Unstructured]*unstructured.Unstructured
	// Deleted are those of Before that the change deletes. Forced are those that are deleted and
	// created again if their update is refused.
	Deleted, Forced map[*unstructured.Unstructured]bool
}
