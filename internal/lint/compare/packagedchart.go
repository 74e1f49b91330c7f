package compare

import (
	"context"
	"io/fs"
	"slices"
	"sort"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Packaged is a comparison in which some base releases have their chart from an older commit.
//
// Flux packages a chart in Git only when its version changes. So if an earlier commit added a keep annotation to a PVC
// without raising the version, the cluster still runs the chart without it, and removing the PVC loses its data.
type Packaged struct {
	*Comparison
	// commits names the commit from which each of those releases has its chart.
	commits map[releaseID]string
}

// Commit is a commit before the base revision.
type Commit struct {
	Name string
	// Load reads the commit. It returns false if the commit cannot be read completely.
	Load func() (Revision, bool)
}

// ChartHistory lists the latest edits of a chart folder that kept the chart's version. It returns the commit before
// each edit, the newest first.
type ChartHistory func(folder string) []Commit

// WithPackagedCharts repeats the comparison with the charts that Flux has really packaged for the base. It looks only
// at changed releases that hold data. The Comparison of the result is nil if they all run the chart of the base.
func (c *Comparison) WithPackagedCharts(ctx context.Context, history ChartHistory) (*Packaged, error) {
	packaged := &Packaged{commits: map[releaseID]string{}}
	chartFiles := map[releaseID]fs.FS{}

	for _, release := range c.Base.Releases {
		folder, isLocal := release.ChartFolder()
		if release.HasSameInputs || !isLocal || versionedChartSpec(release.Entry) == nil {
			continue
		}
		if !slices.ContainsFunc(release.Objects, (*Node).HoldsData) {
			continue
		}

		commit, found := release.findPackagedCommit(ctx, history(folder))
		if !found {
			continue
		}

		revision, _ := commit.Load() // findPackagedCommit has loaded it successfully.
		id := releaseIDOf(release.Entry)
		chartFiles[id] = revision.Snapshot.Files
		packaged.commits[id] = commit.Name
	}

	if len(chartFiles) == 0 {
		return packaged, nil
	}

	base := c.Base.Revision
	base.Options.ChartFiles = func(entry *lint.Entry) fs.FS { return chartFiles[releaseIDOf(entry)] }

	var err error
	packaged.Comparison, err = compareAsDeployed(ctx, base, c.Head.Revision)

	return packaged, err
}

// CommitOf returns the nearest release above a base object that has its chart from an older commit, and the name of
// that commit. The release is nil if there is none.
func (p *Packaged) CommitOf(n *Node) (*ReleaseNode, string) {
	for current := range n.SelfAndOwners() {
		if current.Release == nil {
			continue
		}

		if commit := p.commits[releaseIDOf(current.Release.Entry)]; commit != "" {
			return current.Release, commit
		}
	}

	return nil, ""
}

// findPackagedCommit returns the commit whose chart Flux has packaged for a base release. The commits are sorted newest
// first. It returns false if the packaged chart is the chart of the base.
func (r *ReleaseNode) findPackagedCommit(ctx context.Context, commits []Commit) (Commit, bool) {
	// Flux also packages the chart when the release is created or its HelmChart changes, so go back only that far.
	count := sort.Search(len(commits), func(i int) bool { return r.findInCommit(ctx, commits[i]) == nil })
	if count == 0 {
		return Commit{}, false
	}

	oldest := commits[count-1]
	oldRelease := r.findInCommit(ctx, oldest)
	if oldRelease == nil || oldRelease.Chart.Digest == r.Chart.Digest {
		return Commit{}, false
	}

	return oldest, true
}

// findInCommit returns a base release as an older commit has it. It returns nil if the commit cannot be read, or does
// not have the release with the same HelmChart and chart version.
func (r *ReleaseNode) findInCommit(ctx context.Context, commit Commit) *lint.Release {
	revision, ok := commit.Load()
	if !ok {
		return nil
	}

	fleet := revision.open().fleet
	if _, err := fleet.Survey(ctx); err != nil {
		return nil
	}

	for _, entry := range fleet.Result().Entries {
		isSameRelease := versionedChartSpec(entry) != nil && releaseIDOf(entry) == releaseIDOf(r.Entry)
		if isSameRelease && shareChartPackage(entry, r.Entry) {
			return entry.Release
		}
	}

	return nil
}
