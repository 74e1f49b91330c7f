package compare

import (
	"context"
	"io/fs"
	"reflect"
	"slices"
	"sort"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Commit is a commit before the base. Load returns false if it cannot be read whole.
type Commit struct {
	Name string
	Load func() (Revision, bool)
}

// ChartHistory returns the commit before each of the last edits of a chart folder that kept its
// version, the newest first.
type ChartHistory func(folder string) []Commit

// Packaged is a comparison in which some releases have the chart that Flux packaged at an earlier
// commit, since no later edit raised its version.
type Packaged struct {
	*Comparison
	commits map[releaseName]string
}

// CommitOf returns the release that applies an object of the base and the commit of its chart, or
// nil if that is the base.
func (p *Packaged) CommitOf(n *Node) (*ReleaseNode, string) {
	for at := range n.SelfAndOwners() {
		if r := at.Release; r != nil && p.commits[releaseNameOf(r.Entry)] != "" {
			return r, p.commits[releaseNameOf(r.Entry)]
		}
	}
	return nil, ""
}

// WithPackagedCharts has no Comparison unless the change edits a release with data whose chart in
// the base was never deployed.
func (c *Comparison) WithPackagedCharts(ctx context.Context, history ChartHistory) (*Packaged, error) {
	files := map[releaseName]fs.FS{}
	out := &Packaged{commits: map[releaseName]string{}}
	for _, r := range c.Base.Releases {
		folder, inGit := r.ChartFolder()
		if r.HasSameInputs || !inGit || packagedByVersion(r.Entry) == nil || !slices.ContainsFunc(r.Objects, (*Node).HoldsData) {
			continue
		}

		// A release that is younger than an edit, or that got another HelmChart since, has a package with that edit.
		commits := history(folder)
		count := sort.Search(len(commits), func(i int) bool { return r.chartAt(ctx, commits[i]) == nil })
		if count == 0 {
			continue
		}
		if earlier := r.chartAt(ctx, commits[count-1]); earlier != nil && earlier.Chart.Digest != r.Chart.Digest {
			revision, _ := commits[count-1].Load() // chartAt has loaded it.
			files[releaseNameOf(r.Entry)] = revision.Snapshot.Files
			out.commits[releaseNameOf(r.Entry)] = commits[count-1].Name
		}
	}

	if len(files) == 0 {
		return out, nil
	}

	base := c.Base.Revision
	base.Options.ChartFiles = func(e *lint.Entry) fs.FS { return files[releaseNameOf(e)] }
	var err error
	out.Comparison, err = runDeployed(ctx, base, c.Head.Revision)
	return out, err
}

// chartAt returns a release of the base as an earlier commit has it, or nil unless that has the
// same HelmChart and chart version.
func (r *ReleaseNode) chartAt(ctx context.Context, commit Commit) *lint.Release {
	revision, ok := commit.Load()
	if !ok {
		return nil
	}

	fleet := revision.opened().fleet
	if _, err := fleet.Survey(ctx); err != nil {
		return nil
	}

	for _, e := range fleet.Result().Entries {
		template := packagedByVersion(e)
		if template == nil || releaseNameOf(e) != releaseNameOf(r.Entry) {
			continue
		}
		if e.Release.Chart.Ref == r.Chart.Ref && reflect.DeepEqual(template, packagedByVersion(r.Entry)) {
			return e.Release
		}
	}

	return nil
}
