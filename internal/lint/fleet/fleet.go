// Package fleet runs the checks on one revision of a repository. It sorts the documents into clusters, resolves
// and renders their Helm releases, and then checks each cluster as a whole. Package lint defines the model.
package fleet

import (
	"context"
	"runtime"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Fleet holds all clusters of one revision, and tracks how far each has been processed.
// Callers can save time by checking only some clusters. A cluster is always checked whole, so that such
// a shortcut cannot change its findings.
type Fleet struct {
	options  lint.Options
	snapshot *repo.Snapshot
	layout   lint.Layout
	// supportedKinds are the kinds that have a Checker.
	supportedKinds []schema.GroupVersionKind
	// semaphore limits the number of Checkers that run at once, including those of nested releases.
	semaphore chan struct{}

	// clusters holds the clusters by name. Files that belong to no cluster are under the empty name.
	clusters map[string]*clusterState
	// documents lists the root charts first, then the manifests, and then one document for each of chartFolders.
	documents []*repo.Document
	// entries holds the results of each document, at the same index as in documents.
	entries [][]*lint.Entry
	// chartFolders are the charts to check with their default values if no release installs them.
	chartFolders map[string]bool
	// unreadValues are the values files in chartFolders that no release reads.
	unreadValues []lint.UnreadValues
}

// stage says how thoroughly a cluster is processed. A cluster only moves to later stages.
type stage int

const (
	// stageUnopened means that the cluster has no entries yet.
	stageUnopened stage = iota
	// stageSurveyed means that the releases have their charts and values.
	// Only charts that may declare further releases are rendered.
	stageSurveyed
	// stageChecked means that all releases are rendered and all checks are run.
	stageChecked
)

// Run checks every cluster of a snapshot.
func Run(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*lint.Result, error) {
	fleet := New(snapshot, options)

	allClusters := func(string) bool { return true }
	if err := fleet.Check(ctx, allClusters); err != nil {
		return nil, err
	}

	return fleet.Result(), nil
}

// New sorts the documents of a snapshot into their clusters. Call Survey or Check to process them.
func New(snapshot *repo.Snapshot, options lint.Options) *Fleet {
	fleet := &Fleet{
		options:        options,
		snapshot:       snapshot,
		layout:         detectLayout(snapshot),
		supportedKinds: options.Checkers.Kinds(),
		semaphore:      make(chan struct{}, runtime.GOMAXPROCS(0)),
		clusters:       map[string]*clusterState{},
		chartFolders:   map[string]bool{},
	}
	fleet.collectDocuments()
	fleet.entries = make([][]*lint.Entry, len(fleet.documents))

	sharedGaps := unassignedReleaseGaps(snapshot.Documents)
	for i, doc := range fleet.documents {
		cluster := fleet.clusters[doc.Cluster]
		if cluster == nil {
			cluster = fleet.newClusterState(doc.Cluster, sharedGaps)
			fleet.clusters[doc.Cluster] = cluster
		}
		cluster.documentIndexes = append(cluster.documentIndexes, i)
	}

	return fleet
}

// collectDocuments fills f.documents and f.chartFolders.
func (f *Fleet) collectDocuments() {
	for _, root := range f.options.Roots {
		if doc := f.rootChartDocument(root); doc != nil {
			f.documents = append(f.documents, doc)
		}
	}

	documents := f.options.Documents
	if documents == nil {
		documents = f.snapshot.Documents
	}

	var charts []*repo.Document
	for _, doc := range documents {
		if doc.ChartFolder == "" {
			f.documents = append(f.documents, doc)
			continue
		}

		if !f.chartFolders[doc.ChartFolder] && f.isCheckedWithDefaults(doc) {
			f.chartFolders[doc.ChartFolder] = true
			charts = append(charts, chartAsResource(doc))
		}
	}

	f.documents = append(f.documents, charts...)
}

// isCheckedWithDefaults reports whether a chart is checked even if no release installs it.
//
// A chart defines its own values, so its defaults can only be wrong if it passes them to other charts. An app of apps
// also counts in the change that removes its last Application, which may delete that Application's objects.
func (f *Fleet) isCheckedWithDefaults(chartFile *repo.Document) bool {
	folder := chartFile.ChartFolder
	if gitops.InstallsCharts(f.snapshot.Files, folder) {
		return true
	}

	declaredReleasesInBase := f.options.BaseFiles != nil && gitops.DeclaresReleases(f.options.BaseFiles, folder)

	return declaredReleasesInBase && chartFile.Object["type"] != "library"
}

// Survey finds the releases of every cluster with their charts and values, but renders as few as possible.
// It returns the clusters by name. Their APIServers are not filled yet.
func (f *Fleet) Survey(ctx context.Context) (map[string]*lint.Cluster, error) {
	clusters := make(map[string]*lint.Cluster, len(f.clusters))
	for name, state := range f.clusters {
		clusters[name] = &state.Cluster
	}

	err := f.advanceClusters(ctx, func(string) stage { return stageSurveyed })
	return clusters, err
}

// Check renders and checks the clusters for which isChosen returns true.
func (f *Fleet) Check(ctx context.Context, isChosen func(cluster string) bool) error {
	return f.advanceClusters(ctx, func(name string) stage {
		switch {
		case isChosen(name):
			return stageChecked
		case len(f.chartFolders) > 0 && isChosen(""):
			// Checking the chart folders requires knowing whether any other cluster installs them.
			return stageSurveyed
		default:
			return stageUnopened
		}
	})
}

// advanceClusters processes the documents of each cluster that has not reached its target stage yet.
func (f *Fleet) advanceClusters(ctx context.Context, targetStage func(cluster string) stage) error {
	advancing := map[string]bool{}
	for name, cluster := range f.clusters {
		if target := targetStage(name); target > cluster.stage {
			cluster.stage = target
			cluster.pendingDocuments.Store(int64(len(cluster.documentIndexes)))
			advancing[name] = true
		}
	}

	firstChart := len(f.documents) - len(f.chartFolders)
	var pending []int
	for index, doc := range f.documents[:firstChart] {
		if advancing[doc.Cluster] {
			pending = append(pending, index)
		}
	}

	err := parallel.Each(ctx, len(pending), func(ctx context.Context, i int) (err error) {
		index := pending[i]
		f.entries[index], err = f.checkDocument(ctx, f.documents[index])
		if err != nil {
			return err
		}

		return f.finishDocument(ctx, index)
	})
	if err != nil {
		return err
	}

	// Chart folders belong to the unnamed cluster.
	if !advancing[""] {
		return nil
	}

	return f.checkChartFolders(ctx, firstChart)
}

// Result returns the entries and notes of the clusters that were surveyed or checked.
func (f *Fleet) Result() *lint.Result {
	repositoryNotes := slices.Concat(f.chartNotes(), f.clusterGuessNotes(), f.placeholderNotes(), f.HelmNotes())

	return &lint.Result{
		Entries:  f.allEntries(),
		Notes:    f.summaryNotes(repositoryNotes...),
		GapNotes: f.gapNotes(),
		Unread:   f.unreadValues,
	}
}

// Layout returns the layout of the whole repository.
func (f *Fleet) Layout() lint.Layout { return f.layout }

// Revisit returns a checked cluster, and restores its APIServers if they were freed.
// It returns nil unless the cluster was checked with Options.Keep.
func (f *Fleet) Revisit(name string) *lint.Cluster {
	state := f.clusters[name]
	if state == nil || state.stage != stageChecked || !f.options.Keep {
		return nil
	}

	if state.APIServers == nil {
		state.CollectObjects(f.options.CRDs)
	}

	return &state.Cluster
}

// allEntries returns a new slice with the entries of all documents.
func (f *Fleet) allEntries() []*lint.Entry { return slices.Concat(f.entries...) }
