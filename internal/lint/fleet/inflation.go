package fleet

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// InflateCharts returns a snapshot in which the builds whose objects depend on those of their helmCharts have seen them. A name prefix,
// for one, changes the references of a manifest to the Service of a chart.
func InflateCharts(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*repo.Snapshot, error) {
	options.Policies, options.Progress, options.Roots, options.Checks, options.Keep = nil, nil, nil, nil, true
	options.Documents = nil
	inflations := map[*repo.Document]*build.Inflation{}
	for _, d := range snapshot.Documents {
		if d.Built == nil || d.Built.Inflation == nil || !d.Built.Inflation.Entangled {
			continue
		}
		bare := *d // It renders its charts as Helm does.
		bare.Built = new(*d.Built)
		bare.Built.Inflation = nil
		inflations[&bare] = d.Built.Inflation
		options.Documents = append(options.Documents, &bare)
	}
	if len(inflations) == 0 || options.NoRender {
		return snapshot, nil
	}
	result, err := Run(ctx, snapshot, options)
	if err != nil {
		return nil, err
	}
	charts := map[build.ChartKey][]map[string]any{}
	for _, e := range result.Entries {
		if r := e.Release; e.Parent == nil && r != nil && r.Rendered != nil {
			charts[inflations[e.Document].Key(r.GitOps.Fields.Spec)] = r.GitOps.PostRender.Inputs(*r.Rendered)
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
