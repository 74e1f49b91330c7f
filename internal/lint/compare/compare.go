package compare

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Revision is one state of a repository, with the options to check it. A comparison takes two revisions: the base,
// which the clusters run, and the head, which has the change.
type Revision struct {
	Snapshot  *repo.Snapshot
	Options   lint.Options
	Assembler Assembler
	// CRDs are known to every cluster, in addition to the CRDs that the cluster applies.
	CRDs []*unstructured.Unstructured
	// Checkout returns the facts that Git and the pipeline give about the branches. It is set for the head.
	Checkout func() remote.Checkout
	// Unchanged reports whether a regular file of this base is the same in the head. If it is nil, both files are read.
	Unchanged func(name string) bool
	// OnlyDiffersIn, if set, is the only file in which this base can differ from the head. No folder is searched then.
	OnlyDiffersIn string
	// CountsAsExisting reports whether a finding may be hidden because this base has it too. If it is nil, all may be.
	CountsAsExisting func(lint.Finding) bool

	fleet Fleet
	// scopes tell which kinds are namespaced, first by the CRDs of this revision and then by the other revision's.
	// A Step inherits them, because it builds only a part of its cluster.
	scopes []*lint.Scopes
	// signatures caches the digests of each release's inputs.
	signatures *memo.Map[*lint.Entry, signature]
	// targetDigests caches the results of targetDigest by cluster name.
	targetDigests *memo.Map[string, memo.Digest]
}

// open returns a copy of the revision with a new fleet and empty caches.
func (r Revision) open() Revision {
	r.Options.Keep = true // The comparison needs the charts and the rendered objects.
	r.fleet = r.Assembler.Open(r.Snapshot, r.Options)
	r.signatures = &memo.Map[*lint.Entry, signature]{}
	r.targetDigests = &memo.Map[string, memo.Digest]{}

	return r
}

// Comparison holds the paired objects of two revisions and the differences between them.
type Comparison struct {
	// Result has the entries of the head with their new findings, and an entry for each removed resource with a hazard.
	Result *lint.Result

	// Pending is a second comparison, which includes the chart edits that Flux does not deploy until the chart's
	// version changes. It is nil if there are no such edits.
	Pending *Comparison

	// Earlier compares the head with older commits, for the builds and releases that fail in the base.
	Earlier []EarlierComparison

	// Base is the revision before the change.
	Base *Side
	// Head is the revision with the change.
	Head *Side
	// Changes are the objects that are added, changed or removed.
	Changes []*Change
	// BehindPlaceholders has one base Application for each ApplicationSet whose change cannot be compared, because it
	// depends on parameters that only Argo CD knows.
	BehindPlaceholders []*Node
	// Upgrades has the releases whose inputs changed and that render in both revisions. The key is the head release.
	Upgrades map[*ReleaseNode]*Upgrade
	// Masker knows the secrets of both revisions.
	Masker *lint.Masker

	// unbumped has the releases whose chart edits are left to the Pending comparison.
	unbumped unbumpedReleases
	// UnknownEnvironments has a warning for each app of apps that may read a changed file if it gets other values.
	UnknownEnvironments map[*lint.Entry]finding.Fault
	// readByUnbuilt are the changed files that a source which is not built, such as a plugin, may read.
	readByUnbuilt []string
	// existing tells for each finding of each head entry whether HideExisting removes it.
	existing func() map[*lint.Entry][]bool
}

// EarlierComparison compares the head with a commit before the base, in which the build or release of a Gap worked.
type EarlierComparison struct {
	*Comparison
	Gap Gap
}

// Change is one object that differs between the revisions.
type Change struct {
	// Before is the object in the base, or nil if it is added.
	Before *Node
	// After is the object in the head, or nil if it is removed.
	After *Node
	// Fields are the differences that the chart's random output does not explain.
	Fields []diff.Field
	// Random counts the fields that differ only by random output.
	Random int
}

// node returns the object in the head, or in the base if it is removed.
func (ch *Change) node() *Node { return cmp.Or(ch.After, ch.Before) }

func (ch *Change) isAddedOrRemoved() bool { return ch.Before == nil || ch.After == nil }

// ResourceChange has the resources that one lint.Checker handles in one cluster, in both revisions.
type ResourceChange struct {
	Before []*unstructured.Unstructured
	After  []*unstructured.Unstructured
	// Updates maps a resource of Before to the changed resource of After that is applied over it.
	Updates map[*unstructured.Unstructured]*unstructured.Unstructured
	// Deleted has the resources of Before that the change deletes.
	Deleted map[*unstructured.Unstructured]bool
	// Forced has the resources that are deleted and created again if their update is refused.
	Forced map[*unstructured.Unstructured]bool
}

// MaskResult makes the Result mask the secrets of every compared revision. Call it once the Result has all its entries.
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

// FieldMasker returns a masker that prints the values of changed fields without secrets.
func (c *Comparison) FieldMasker() *diff.Masker { return diff.NewMasker(c.Masker.Redactor()) }

// Clusters returns both revisions of the cluster that has the given name in the head. A result is nil if that revision
// does not have the cluster, or has not checked it.
func (c *Comparison) Clusters(name string) (base, head *lint.Cluster) {
	nameInBase := name
	for oldName, newName := range c.Base.renamedClusters {
		if newName == name {
			nameInBase = oldName
		}
	}

	return c.Base.fleet.Revisit(nameInBase), c.Head.fleet.Revisit(name)
}

// ForEachUpgrade calls visit for each of the Upgrades, in parallel.
func (c *Comparison) ForEachUpgrade(ctx context.Context, visit func(*Upgrade)) {
	forEachParallel(ctx, c.Head.Releases, func(release *ReleaseNode) {
		if upgrade := c.Upgrades[release]; upgrade != nil {
			visit(upgrade)
		}
	})
}

// UpgradeOf returns the upgrade of the release that renders an object of either revision, or nil.
func (c *Comparison) UpgradeOf(n *Node) *Upgrade {
	if n.Release != nil && n.Side == c.Base {
		return c.Upgrades[n.Release.InOtherRevision]
	}

	return c.Upgrades[n.Release]
}
