// Package fleet assembles the clusters of package lint from a snapshot: it resolves and renders
// their releases, and runs the checks.
package fleet

import (
	"context"
	"runtime"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Fleet is the clusters of a snapshot. A shortcut chooses which of them to check and filters the
// result; it cannot change what a check sees.
type Fleet struct {
	options  lint.Options
	snapshot *repo.Snapshot
	kinds    []schema.GroupVersionKind
	// slots bounds the checks in progress, nested ones included.
	slots    chan struct{}
	clusters map[string]*member
	// documents end with the chart folders, and entries are those of each document.
	documents []*repo.Document
	entries   [][]*lint.Entry
	// charts are the folders whose Chart.yaml is among the documents.
	charts map[string]bool
	unread []lint.UnreadValues
	layout lint.Layout
}

// stage is how far the work on a cluster goes.
type stage int

const (
	unopened stage = iota
	// surveyed releases have their charts and values. Only those that may declare further releases are rendered.
	surveyed
	checked
)

// member is a cluster with the indexes of its documents, and how many of them have not reached its stage yet.
type member struct {
	lint.Cluster
	resources *repo.Cluster
	stage     stage
	documents []int
	left      atomic.Int64
	// leftOut has the folder of each warning that is not reported because nothing applies its file.
	leftOut []string
	// hidden are those of the Notes that say what a gap hid.
	hidden []string
}

// New sorts the documents of a snapshot into their clusters.
func New(snapshot *repo.Snapshot, options lint.Options) *Fleet {
	r := &Fleet{
		options:  options,
		snapshot: snapshot,
		kinds:    options.Checkers.Kinds(),
		slots:    make(chan struct{}, runtime.GOMAXPROCS(0)),
		clusters: map[string]*member{},
		charts:   map[string]bool{},
	}
	for _, root := range options.Roots {
		if d := r.rootDocument(root); d != nil {
			r.documents = append(r.documents, d)
		}
	}

	if options.Documents == nil {
		options.Documents = snapshot.Documents
	}

	var charts []*repo.Document
	for _, d := range options.Documents {
		switch {
		case d.ChartFolder == "":
			r.documents = append(r.documents, d)
		case !r.charts[d.ChartFolder] && gitops.InstallsCharts(snapshot.Files, d.ChartFolder):
			// Any other chart has no values that could be wrong: they are its own.
			charts, r.charts[d.ChartFolder] = append(charts, asResource(d)), true
		}
	}

	r.documents = append(r.documents, charts...)
	r.entries = make([][]*lint.Entry, len(r.documents))
	r.layout = layoutOf(snapshot)
	unassigned := unassignedGaps(snapshot.Documents)
	for i, d := range r.documents {
		if r.clusters[d.Cluster] == nil {
			gaps := append(buildGaps(snapshot, d.Cluster), unassigned...)
			r.clusters[d.Cluster] = r.newMember(d.Cluster, lint.Surroundings{
				Gaps:   gaps,
				Layout: seenFrom(r.layout, d.Cluster),
			})
		}
		r.clusters[d.Cluster].documents = append(r.clusters[d.Cluster].documents, i)
	}

	return r
}

func (r *Fleet) newMember(name string, around lint.Surroundings) *member {
	c := &member{
		resources: r.snapshot.Cluster(name),
		Cluster: lint.Cluster{
			Name:         name,
			Target:       r.options.Cluster(name),
			Surroundings: around,
			Cache:        r.options.Cache,
			Snapshot:     r.snapshot,
		},
	}
	if r.options.Policies != nil {
		c.Policies = func(namespace string) policy.Set { return r.options.Policies(name, namespace) }
	}

	return c
}

// Survey finds the releases of every cluster with their charts and values, and returns the clusters
// by name. They have no APIServers yet.
func (r *Fleet) Survey(ctx context.Context) (map[string]*lint.Cluster, error) {
	clusters := make(map[string]*lint.Cluster, len(r.clusters))
	for name, c := range r.clusters {
		clusters[name] = &c.Cluster
	}
	return clusters, r.advance(ctx, func(string) stage { return surveyed })
}

// Check renders and checks the chosen clusters, each one whole.
func (r *Fleet) Check(ctx context.Context, chosen func(cluster string) bool) error {
	return r.advance(ctx, func(name string) stage {
		switch {
		case chosen(name):
			return checked
		case len(r.charts) > 0 && chosen(""): // A chart folder is checked by itself unless some release installs it.
			return surveyed
		}
		return unopened
	})
}

// advance brings each cluster to a stage, unless it is there already.
func (r *Fleet) advance(ctx context.Context, goal func(cluster string) stage) error {
	due := map[string]bool{}
	for name, c := range r.clusters {
		if next := goal(name); next > c.stage {
			c.stage = next
			due[name] = true
			c.left.Store(int64(len(c.documents)))
		}
	}

	firstChart := len(r.documents) - len(r.charts)
	var todo []int
	for i, d := range r.documents[:firstChart] {
		if due[d.Cluster] {
			todo = append(todo, i)
		}
	}

	err := parallel.Each(ctx, len(todo), func(ctx context.Context, i int) (err error) {
		if r.entries[todo[i]], err = r.document(ctx, r.documents[todo[i]]); err != nil {
			return err
		}
		return r.done(ctx, todo[i])
	})
	if err != nil || !due[""] {
		return err
	}

	return r.chartFolders(ctx, firstChart)
}

// done notes that a document has its entries. After the last one of a cluster, it runs the checks
// and frees the rendered objects.
func (r *Fleet) done(ctx context.Context, document int) error {
	c := r.clusters[r.documents[document].Cluster]
	if r.options.Progress != nil && c.stage == checked {
		r.options.Progress()
	}
	if c.left.Add(-1) > 0 {
		return nil
	}

	c.Entries = nil
	for _, i := range c.documents {
		c.Entries = append(c.Entries, r.entries[i]...)
	}

	if c.stage != checked {
		return nil
	}

	c.buildWhole()
	c.CollectObjects(r.options.CRDs)
	for _, check := range r.options.Checks {
		if err := c.run(ctx, check); err != nil {
			return err
		}
	}

	c.hidden = c.GapNotes()
	c.Notes = append(c.Notes, c.hidden...)
	c.FreeMemory(r.options.Keep)
	for _, e := range c.Entries {
		if e.UsesGuessedValues() {
			r.softenGuesses(e)
			r.skipUndeployedDefaults(e)
		}
		e.LeftOver = c.Layout.Managed && c.isLeftOver(e) && !c.mayBeGenerated(e.Document)
		r.skipLocked(e)
		countUnrendered(e)
		c.allowForOverlays(e)
		c.leaveOutWarnings(e, r.options.Overview)
	}

	if !r.options.Keep {
		c.dropRenders()
	}

	return nil
}

func (c *member) dropRenders() {
	c.KeepForMasking()
	for _, e := range c.Entries {
		if e.Release != nil {
			e.Release.Chart, e.Release.Rendered, e.Release.Check = nil, nil, chartcheck.Release{}
			e.Release.Tools.Renderer = nil // That of a chart in an overlay holds its first build.
		}
	}
}

func (c *member) run(ctx context.Context, check lint.Check) (err error) {
	lint.RunWithRecovery(c.Entries, func() { err = check(ctx, &c.Cluster) })
	return err
}

// Result returns the entries of the clusters that were surveyed or checked.
func (r *Fleet) Result() *lint.Result {
	notes := r.notes(slices.Concat(r.chartNotes(), r.guessNotes(), r.placeholderNotes(), r.HelmNotes()))
	return &lint.Result{Entries: slices.Concat(r.entries...), Notes: notes, GapNotes: r.gapNotes(), Unread: r.unread}
}

// Layout returns that of the whole snapshot.
func (r *Fleet) Layout() lint.Layout { return r.layout }

// Run checks every cluster of a snapshot.
func Run(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*lint.Result, error) {
	fleet := New(snapshot, options)
	if err := fleet.Check(ctx, func(string) bool { return true }); err != nil {
		return nil, err
	}
	return fleet.Result(), nil
}

// Revisit returns a cluster that was checked with Options.Keep, with its APIServers. It is nil for any other.
func (r *Fleet) Revisit(name string) *lint.Cluster {
	c := r.clusters[name]
	if c == nil || c.stage != checked || !r.options.Keep {
		return nil
	}
	if c.APIServers == nil {
		c.CollectObjects(r.options.CRDs)
	}
	return &c.Cluster
}
