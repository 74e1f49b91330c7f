package compare

import (
	"context"
	"io/fs"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// unbumpedReleases is the set of HelmReleases whose chart in Git is edited without a new version.
//
// With the default reconcileStrategy, Flux packages a chart again only when its version changes. These releases
// therefore keep the chart of the base revision, and only Comparison.Pending shows the effect of the edits.
type unbumpedReleases map[releaseID]bool

// releaseID identifies the resource of a release in any revision.
type releaseID struct {
	cluster  string
	resource lint.Resource
}

func releaseIDOf(entry *lint.Entry) releaseID {
	return releaseID{cluster: entry.Cluster, resource: *entry.Resource}
}

// collect fills the set from two revisions whose charts have been loaded by Fleet.Survey.
func (u unbumpedReleases) collect(base, head Revision) {
	oldEntries := map[releaseID]*lint.Entry{}
	for _, entry := range base.fleet.Result().Entries {
		if versionedChartSpec(entry) != nil {
			oldEntries[releaseIDOf(entry)] = entry
		}
	}

	for _, entry := range head.fleet.Result().Entries {
		if versionedChartSpec(entry) == nil {
			continue
		}

		id := releaseIDOf(entry)
		oldEntry := oldEntries[id]
		if oldEntry == nil {
			continue
		}

		isChartEdited := oldEntry.Release.Chart.Digest != entry.Release.Chart.Digest
		if isChartEdited && shareChartPackage(oldEntry, entry) {
			u[id] = true
		}
	}
}

// versionedChartSpec returns the spec of a release's HelmChart, if Flux packages the chart from this repository once
// per version. It returns nil for all other entries.
func versionedChartSpec(entry *lint.Entry) any {
	release := entry.Release
	isFluxRelease := release != nil && release.Applier == chartcheck.Flux
	if !isFluxRelease || release.Chart == nil || !hasChartInWorkTree(release) {
		return nil
	}

	spec := entry.HelmChartSpec()
	strategy := values.StringAt(spec, "reconcileStrategy")
	if strategy != "" && strategy != "ChartVersion" {
		return nil
	}

	return spec
}

// shareChartPackage reports whether two revisions of a release have the same chart name, version and HelmChart spec, so
// that Flux has no reason to package the chart again.
func shareChartPackage(a, b *lint.Entry) bool {
	return a.Release.Chart.Ref == b.Release.Chart.Ref && reflect.DeepEqual(versionedChartSpec(a), versionedChartSpec(b))
}

// clusters returns the names of the clusters that have a release of the set.
func (u unbumpedReleases) clusters() map[string]bool {
	clusters := map[string]bool{}
	for id := range u {
		clusters[id.cluster] = true
	}

	return clusters
}

// chartFiles returns a callback for lint.Options.ChartFiles that gives each release of the set its chart from the base.
func (u unbumpedReleases) chartFiles(base Revision) func(*lint.Entry) fs.FS {
	return func(entry *lint.Entry) fs.FS {
		if !u[releaseIDOf(entry)] {
			return nil
		}

		// The base itself may run the chart of an older commit.
		if base.Options.ChartFiles != nil {
			if files := base.Options.ChartFiles(entry); files != nil {
				return files
			}
		}

		return base.Snapshot.Files
	}
}

// findOutermost returns the outermost release of the set among an entry and the releases that render the entry.
func (u unbumpedReleases) findOutermost(entry *lint.Entry) (outermost releaseID, found bool) {
	for current := entry; current != nil && current.Resource != nil; current = current.Parent {
		if id := releaseIDOf(current); u[id] {
			outermost = id
			found = true
		}
	}

	return outermost, found
}

// Undeployed is a HelmRelease that keeps the chart of the base, although its chart in Git has changed.
type Undeployed struct {
	// Deployed is the release with the old chart, as Flux runs it.
	Deployed *ReleaseNode
	// Written is the release with the edited chart, from the Pending comparison.
	Written *ReleaseNode
	// Entries are the results of the Pending comparison for the release and for the resources that it renders.
	Entries []*lint.Entry
}

// Undeployed returns the releases whose chart edits Flux does not deploy.
func (c *Comparison) Undeployed() []Undeployed {
	if c.Pending == nil {
		return nil
	}

	deployed := map[releaseID]*ReleaseNode{}
	for _, release := range c.Head.Releases {
		deployed[releaseIDOf(release.Entry)] = release
	}

	entries := map[releaseID][]*lint.Entry{}
	for _, entry := range c.Pending.Result.Entries {
		if id, found := c.unbumped.findOutermost(entry); found {
			entries[id] = append(entries[id], entry)
		}
	}

	var undeployed []Undeployed
	for _, written := range c.Pending.Head.Releases {
		id := releaseIDOf(written.Entry)
		if c.unbumped[id] && deployed[id] != nil {
			undeployed = append(undeployed, Undeployed{Deployed: deployed[id], Written: written, Entries: entries[id]})
		}
	}

	return undeployed
}

// Differs reports whether the edited chart may render other objects than the deployed chart.
func (u Undeployed) Differs(ctx context.Context) bool {
	if u.Written.Rendered == nil || u.Deployed.Rendered == nil {
		return u.Deployed.Chart != nil
	}

	effect := u.Written.trialRender(ctx, u.Deployed.Chart, u.Written.Effective)

	return !effect.isEmpty()
}
