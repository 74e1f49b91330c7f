package compare

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// releaseName names a HelmRelease in both revisions.
type releaseName struct {
	cluster  string
	resource lint.Resource
}

func releaseNameOf(e *lint.Entry) releaseName { return releaseName{e.Cluster, *e.Resource} }

// unbumped are the HelmReleases whose chart in Git changes without a new version. Flux does not package such a chart again, so they
// keep that of the base.
type unbumped map[releaseName]bool

// add finds them among the entries of two surveys.
func (u unbumped) add(base, head Revision) {
	before := map[releaseName]*lint.Entry{}
	for _, e := range base.fleet.Result().Entries {
		if packagedByVersion(base.Snapshot, e) != nil {
			before[releaseNameOf(e)] = e
		}
	}
	for _, e := range head.fleet.Result().Entries {
		template := packagedByVersion(head.Snapshot, e)
		if template == nil || before[releaseNameOf(e)] == nil {
			continue
		}
		old := before[releaseNameOf(e)]
		from, to := old.Release.Chart, e.Release.Chart
		if from.Digest != to.Digest && from.Ref == to.Ref && reflect.DeepEqual(template, packagedByVersion(base.Snapshot, old)) {
			u[releaseNameOf(e)] = true
		}
	}
}

// packagedByVersion returns the spec of a release's HelmChart if that packages a chart of this repository only for a new version.
func packagedByVersion(snapshot *repo.Snapshot, e *lint.Entry) any {
	r := e.Release
	if r == nil || r.Applier != chartcheck.Flux || r.Chart == nil || r.GitOps.Chart.Files == nil || r.GitOps.Chart.Label != nil {
		return nil
	}
	template := values.At(e.Object.Object, "spec", "chart", "spec")
	if ref := values.At(e.Object.Object, "spec", "chartRef"); values.StringAt(ref, "kind") == "HelmChart" {
		namespace := cmp.Or(values.StringAt(ref, "namespace"), e.Object.GetNamespace())
		template = snapshot.Cluster(e.Cluster).Resource("source.toolkit.fluxcd.io", "HelmChart", namespace, values.StringAt(ref, "name"))["spec"]
	}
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
func (u unbumped) chartFiles(old fs.FS) func(*lint.Entry) fs.FS {
	return func(e *lint.Entry) fs.FS {
		if u[releaseNameOf(e)] {
			return old
		}
		return nil
	}
}

// above returns the outermost of the releases that an entry is or follows from.
func (u unbumped) above(e *lint.Entry) (name releaseName, found bool) {
	for ; e != nil && e.Resource != nil; e = e.Parent {
		if u[releaseNameOf(e)] {
			name, found = releaseNameOf(e), true
		}
	}
	return name, found
}

// reportUnbumped names the charts that are not deployed, and what they will do when they are. The commit that raises their version
// cannot tell: its base has their content already.
func (c *Comparison) reportUnbumped(ctx context.Context, u unbumped, written *Comparison) {
	deployed := map[releaseName]*release{}
	for _, r := range c.head.releases {
		deployed[releaseNameOf(r.entry)] = r
	}
	for _, r := range written.head.releases {
		own := deployed[releaseNameOf(r.entry)]
		if !u[releaseNameOf(r.entry)] || own == nil || own.Chart == nil {
			continue
		}
		if r.Rendered != nil && own.Rendered != nil && r.try(ctx, own.Chart, r.Effective).none() {
			continue
		}
		file := path.Join(r.GitOps.Chart.Path, "Chart.yaml")
		at := editAt(r.entry.Locate(finding.Fault{Source: values.Source{Name: file, Path: "version"}}), false)
		c.report(own.entry, at, finding.Fault{
			Severity: finding.Warning, Code: finding.ChartNotDeployed,
			Message: fmt.Sprintf("the changes to chart %s are not deployed: Flux packages it again only when its version changes", r.GitOps.Chart.Path),
			Remedy:  "raise the version in Chart.yaml, or set reconcileStrategy: Revision",
		})
	}
	for _, e := range written.Result.Entries {
		if name, found := u.above(e); found && deployed[name] != nil {
			addPending(deployed[name].entry, e.Findings)
		}
	}
}

// addPending adds to the entry of a release those findings of its new chart that it does not have with the old one.
func addPending(e *lint.Entry, findings []lint.Finding) {
	known := e.Findings
	for _, f := range findings {
		if slices.ContainsFunc(known, func(k lint.Finding) bool {
			return k.Fingerprint == f.Fingerprint || k.Code == f.Code && k.Object == f.Object && f.Object.Name != ""
		}) {
			continue
		}
		if f.Transition {
			f.Severity, f.Message = finding.Warning, "once the chart is deployed, "+f.Message
		}
		e.Findings, e.Unchanged, e.Skipped = append(e.Findings, f), false, false
	}
}
