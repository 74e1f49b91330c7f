// Package lint checks the documents of a repository and returns one result. It knows no product: the kinds come from Checkers.
package lint

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Options say what a run checks.
type Options struct {
	Checkers Checkers
	// Cluster returns what is known about a cluster.
	Cluster func(name string) Target
	// NoRender leaves the templates out.
	NoRender bool
	// Keep retains charts and rendered objects in the result.
	Keep bool
	// Policies returns those of a namespace; nil for none.
	Policies func(cluster, namespace string) policy.Set
	// Extra are checked in addition to the documents of the snapshot.
	Extra []*repo.Document
	// Only selects the documents to check; nil selects all. The others can still be referred to.
	Only func(*repo.Document) bool
	// Roots are checked in addition to the documents.
	Roots []RootChart
	// Select, if not nil, and Shard limit the run.
	Select Selection
	Shard  Shard
	// Skip may leave a release out once its chart is open and its values are merged. It is called concurrently.
	Skip func(*Entry) bool
	// Steps run in order for each cluster, after all its releases are rendered. Clusters run concurrently.
	Steps []Step
	// Progress, if not nil, is called concurrently for each document that is done.
	Progress func()
}

// Step is a check that needs a whole cluster. It adds its findings to the entries.
type Step func(ctx context.Context, cluster *Cluster) error

// Cluster is what one cluster applies. The one without a name holds the files that stand for themselves.
type Cluster struct {
	Name string
	Target
	Entries   []*Entry
	Resources *repo.Cluster
	// Notes go to Result.Notes.
	Notes []string
	// WithoutCRD has the kind of each custom resource that no CRD describes.
	WithoutCRD []string
}

type run struct {
	Options
	snapshot *repo.Snapshot
	kinds    []schema.GroupVersionKind
	// slots bounds the checks in progress, nested ones included.
	slots     chan struct{}
	clusters  map[string]*pending
	documents []*repo.Document
	// entries are those of each document.
	entries [][]*Entry
	// charts are the folders whose Chart.yaml is among the documents.
	charts     map[string]bool
	selections []Selection
	// whole are the clusters with a selected entry. Selections only filter what is reported of them.
	whole  map[string]bool
	unread []UnreadValues
}

// pending is a cluster with the indexes of its documents, and how many of them are not checked yet.
type pending struct {
	Cluster
	documents []int
	left      atomic.Int64
}

// Run checks a snapshot.
func Run(ctx context.Context, snapshot *repo.Snapshot, options Options) (*Result, error) {
	r := newRun(snapshot, options)
	if options.Select != nil {
		var err error
		if r.whole, err = selectedClusters(ctx, snapshot, options); err != nil {
			return nil, err
		}
	}
	return r.all(ctx)
}

// selectedClusters returns the clusters that have a selected entry. It renders only the charts that may declare further releases.
func selectedClusters(ctx context.Context, snapshot *repo.Snapshot, options Options) (map[string]bool, error) {
	options.Steps, options.Progress, options.Policies = nil, nil, nil
	options.Skip = func(e *Entry) bool { return !e.Release.RendersReleases() }
	result, err := newRun(snapshot, options).all(ctx)
	if err != nil {
		return nil, err
	}
	clusters := map[string]bool{}
	for _, e := range result.Entries {
		clusters[e.Cluster] = true
	}
	return clusters, nil
}

func (r *run) all(ctx context.Context) (*Result, error) {
	if r.Select != nil {
		r.selections = append(r.selections, r.Select)
	}
	if r.Shard.Count > 1 {
		r.selections = append(r.selections, r.split())
	}
	resources := len(r.documents) - len(r.charts)
	err := onAllCores(ctx, resources, func(ctx context.Context, i int) (err error) {
		if r.entries[i], err = r.document(ctx, r.documents[i]); err != nil {
			return err
		}
		return r.done(ctx, i)
	})
	if err != nil {
		return nil, err
	}
	if err := r.chartFolders(ctx, resources); err != nil {
		return nil, err
	}
	return r.result(), nil
}

func (r *run) result() *Result {
	result := &Result{Entries: slices.Concat(r.entries...), Notes: r.notes(), Unread: r.unread}
	dropSharedKeys(result.Entries)
	result.Entries = slices.DeleteFunc(result.Entries, func(e *Entry) bool { return !r.selected(e) })
	for _, e := range result.Entries {
		if e.Guessed() {
			r.softenGuesses(e)
		}
		e.countUnrendered()
	}
	return result
}

func newRun(snapshot *repo.Snapshot, options Options) *run {
	r := &run{
		Options: options, snapshot: snapshot, kinds: options.Checkers.Kinds(), slots: make(chan struct{}, runtime.GOMAXPROCS(0)),
		clusters: map[string]*pending{}, charts: map[string]bool{},
	}
	for _, root := range options.Roots {
		if d := r.rootDocument(root); d != nil {
			r.documents = append(r.documents, d)
		}
	}
	var charts []*repo.Document
	for _, d := range slices.Concat(options.Extra, snapshot.Documents) {
		switch {
		case options.Only != nil && !options.Only(d):
		case d.ChartFolder == "":
			r.documents = append(r.documents, d)
		case !r.charts[d.ChartFolder] && gitops.InstallsCharts(snapshot.Files, d.ChartFolder):
			// Any other chart has no values that could be wrong: they are its own.
			charts, r.charts[d.ChartFolder] = append(charts, asResource(d)), true
		}
	}
	r.documents = append(r.documents, charts...)
	r.entries = make([][]*Entry, len(r.documents))
	for i, d := range r.documents {
		c := r.clusters[d.Cluster]
		if c == nil {
			c = &pending{Cluster: Cluster{Name: d.Cluster, Target: options.Cluster(d.Cluster), Resources: snapshot.Cluster(d.Cluster)}}
			r.clusters[d.Cluster] = c
		}
		c.documents = append(c.documents, i)
		c.left.Add(1)
	}
	return r
}

// done notes that a document is checked. After the last one of a cluster, it runs the steps and frees the rendered objects.
func (r *run) done(ctx context.Context, document int) error {
	if r.Progress != nil {
		r.Progress()
	}
	c := r.clusters[r.documents[document].Cluster]
	if c.left.Add(-1) > 0 {
		return nil
	}
	for _, i := range c.documents {
		c.Entries = append(c.Entries, r.entries[i]...)
	}
	steps := r.Steps
	if !slices.ContainsFunc(c.Entries, r.selected) {
		steps = nil
	}
	for _, step := range steps {
		if err := step(ctx, &c.Cluster); err != nil {
			return err
		}
	}
	for _, e := range c.Entries {
		if e.Release != nil && !r.Keep {
			e.Release.Chart, e.Release.Rendered, e.Release.Check = nil, nil, chartcheck.Release{}
		}
	}
	return nil
}

// onAllCores calls a function for each index below count, on as many of them at once as there are cores. A render takes more than
// 100 MB, so there are never more. It returns the first error.
func onAllCores(ctx context.Context, count int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := range count {
		group.Go(func() error {
			if ctx.Err() != nil {
				return fmt.Errorf("interrupted: %w", ctx.Err())
			}
			return do(ctx, i)
		})
	}
	return group.Wait() //nolint:wrapcheck // it comes from the function above
}
