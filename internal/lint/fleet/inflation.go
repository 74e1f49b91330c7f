package fleet

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// InflateCharts returns a snapshot in which the builds whose objects depend on those of their
// helmCharts have seen them. A name prefix, for one, changes the references of a manifest to the
// Service of a chart.
func InflateCharts(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*repo.Snapshot, error) {
	options.Policies = nil
	options.Progress = nil
	options.Roots = nil
	options.Checks = nil
	options.Keep = true
	options.Documents = nil
	for _, d := range snapshot.Documents {
		if d.Built == nil || d.Built.Inflation == nil || !d.Built.Inflation.Entangled {
			continue
		}
		bare := *d
		bare.Built = new(*d.Built)
		bare.Built.Inflation = d.Built.Inflation.Deferred()
		options.Documents = append(options.Documents, &bare)
	}

	if len(options.Documents) == 0 || options.NoRender {
		return snapshot, nil
	}

	result, err := Run(ctx, snapshot, options)
	if err != nil {
		return nil, err
	}

	var charts []*build.Chart
	for _, e := range result.Entries {
		if inflationOf(e) != nil && e.Release.Rendered != nil {
			charts = append(charts, chartOfBuild(e, options.Cluster(e.Cluster)))
		}
	}

	if len(charts) == 0 {
		return snapshot, nil
	}

	return snapshot.WithCharts(ctx, charts)
}

// Inflation returns the build around the charts of the entry's kustomization file, or nil.
func (f renderedFacts) Inflation() *build.Inflation {
	if f.entry == nil || f.entry.Parent != nil || f.entry.Document.Built == nil {
		return nil
	}
	return f.entry.Document.Built.Inflation
}

// inflationOf returns nil unless the release of an entry is a chart of a kustomization file.
func inflationOf(e *lint.Entry) *gitops.Inflated {
	if e.Release == nil || e.Release.GitOps == nil {
		return nil
	}
	return e.Release.GitOps.PostRender.Inflated
}

func chartOfBuild(e *lint.Entry, target lint.Target) *build.Chart {
	r := e.Release
	return r.GitOps.ChartOfBuild(r.Chart, *r.Rendered, r.Missing, target.Assumed)
}

// buildWhole gives Kustomize the builds of a cluster whose charts it has only seen one by one.
func (c *member) buildWhole() {
	type use struct {
		build memo.Digest
		owner *build.Resource
	}
	entries := map[use][]*lint.Entry{}
	refused := map[use]bool{}
	for _, e := range c.Entries {
		in := inflationOf(e)
		if in == nil || !in.Separate {
			continue
		}
		key := use{in.Build, e.Document.AppliedBy()}
		if e.Release.Rendered != nil {
			entries[key] = append(entries[key], e)
		} else if slices.ContainsFunc(e.Findings, func(f lint.Finding) bool {
			return f.Code == finding.PostRenderFailed
		}) {
			refused[key] = true
		}
	}

	for key, rendered := range entries {
		if refused[key] {
			continue
		}
		charts := make([]*build.Chart, len(rendered))
		for i, e := range rendered {
			charts[i] = chartOfBuild(e, c.Target)
		}
		if failure := inflationOf(rendered[0]).BuildWhole(charts); failure != nil {
			c.reportRefusal(rendered, failure)
		}
	}
}

// reportRefusal adds the failure of a build to one of the entries of its charts.
func (c *member) reportRefusal(entries []*lint.Entry, failure *build.ChartError) {
	e := entries[failure.Chart]
	faults := []finding.Fault{inflationOf(e).Fault(failure)}
	if failure.Incomplete {
		faults[0] = gitops.LowerPatchFailure(faults[0])
	}
	for _, other := range entries { // The message can quote any of them.
		faults = chartcheck.Masked(faults, other.Release.Effective, other.Release.Key.Name, other.Release.Key.Namespace)
	}
	addFaults(c.Snapshot, e, faults)
}

// addFaults adds the faults of a release to its entry. The failure of a Kustomize build stands at
// the patch that causes it.
func addFaults(snapshot *repo.Snapshot, e *lint.Entry, faults []finding.Fault) {
	in := inflationOf(e)
	i := slices.IndexFunc(faults, func(f finding.Fault) bool {
		return f.Code == finding.PostRenderFailed && f.Subject != ""
	})
	if in == nil || i < 0 {
		e.Add(faults...)
		return
	}

	e.Add(faults[:i]...)
	if at, found := in.PositionOfPatch(faults[i].Subject); found {
		e.AddAt(repo.Located{
			Position: repo.Position{File: snapshot.DisplayPath(at.File), Line: at.Line, Column: max(at.Column, 1)},
			Fault:    faults[i],
		})
	} else {
		e.Add(faults[i])
	}

	e.Add(faults[i+1:]...)
}
