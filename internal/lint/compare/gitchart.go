package compare

import (
	"context"
	"io/fs"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// releaseName names a HelmRelease in both revisions.
type releaseName struct {
	cluster  string
	resource lint.Resource
}

func releaseNameOf(e *lint.Entry) releaseName { return releaseName{e.Cluster, *e.Resource} }

// unbumped are the HelmReleases whose chart in Git changes without a new version. Flux does not
// package such a chart again, so they keep that of the base.
type unbumped map[releaseName]bool

// add finds them among the entries of two surveys.
func (u unbumped) add(base, head Revision) {
	before := map[releaseName]*lint.Entry{}
	for _, e := range base.fleet.Result().Entries {
		if packagedByVersion(e) != nil {
			before[releaseNameOf(e)] = e
		}
	}

	for _, e := range head.fleet.Result().Entries {
		template := packagedByVersion(e)
		if template == nil || before[releaseNameOf(e)] == nil {
			continue
		}
		old := before[releaseNameOf(e)]
		from := old.Release.Chart
		to := e.Release.Chart
		if from.Digest != to.Digest && from.Ref == to.Ref && reflect.DeepEqual(template, packagedByVersion(old)) {
			u[releaseNameOf(e)] = true
		}
	}
}

// packagedByVersion returns the spec of a release's HelmChart if that packages a chart of this
// repository only for a new version.
func packagedByVersion(e *lint.Entry) any {
	r := e.Release
	if r == nil || r.Applier != chartcheck.Flux || r.Chart == nil || r.GitOps.Chart.Files == nil ||
		r.GitOps.Chart.Label != nil {
		return nil
	}
	template := e.HelmChartSpec()
	if strategy := values.StringAt(template, "reconcileStrategy"); strategy != "" && strategy != "ChartVersion" {
		return nil
	}
	return template
}

func (u unbumped) clusters() map[string]bool {
	out := map[string]bool{}
	for name := range u {
		out[name.cluster] = true
	}
	return out
}

// chartFiles returns a function for lint.Options.ChartFiles.
func (u unbumped) chartFiles(base Revision) func(*lint.Entry) fs.FS {
	return func(e *lint.Entry) fs.FS {
		if !u[releaseNameOf(e)] {
			return nil
		}
		if base.Options.ChartFiles != nil && base.Options.ChartFiles(e) != nil {
			return base.Options.ChartFiles(e)
		}
		return base.Snapshot.Files
	}
}

// above returns the outermost of the releases that an entry is or follows from.
func (u unbumped) above(e *lint.Entry) (name releaseName, found bool) {
	for ; e != nil && e.Resource != nil; e = e.Parent {
		if u[releaseNameOf(e)] {
			name = releaseNameOf(e)
			found = true
		}
	}
	return name, found
}

// Undeployed is a HelmRelease that keeps the chart of the base, although its chart in Git has changed.
type Undeployed struct {
	// Deployed is the release with the old chart, and Written that of the Pending comparison.
	Deployed, Written *ReleaseNode
	// Entries are those of the Pending comparison that the release is or renders.
	Entries []*lint.Entry
}

// Undeployed returns the releases that keep their charts.
func (c *Comparison) Undeployed() []Undeployed {
	if c.Pending == nil {
		return nil
	}

	deployed := map[releaseName]*ReleaseNode{}
	entries := map[releaseName][]*lint.Entry{}
	for _, r := range c.Head.Releases {
		deployed[releaseNameOf(r.Entry)] = r
	}

	for _, e := range c.Pending.Result.Entries {
		if name, found := c.unbumped.above(e); found {
			entries[name] = append(entries[name], e)
		}
	}

	var out []Undeployed
	for _, r := range c.Pending.Head.Releases {
		if name := releaseNameOf(r.Entry); c.unbumped[name] && deployed[name] != nil {
			out = append(out, Undeployed{deployed[name], r, entries[name]})
		}
	}

	return out
}

// Differs reports whether the new chart may render other objects than the deployed one.
func (u Undeployed) Differs(ctx context.Context) bool {
	if u.Written.Rendered == nil || u.Deployed.Rendered == nil {
		return u.Deployed.Chart != nil
	}
	return !u.Written.trialRender(ctx, u.Deployed.Chart, u.Written.Effective).none()
}
