package fleet

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// RefusedOverlays returns the folders of the overlays that Kustomize 5.8 refuses with their charts,
// and that the cluster may build with 5.7.
func RefusedOverlays(entries []*lint.Entry) []string {
	var roots []string
	for _, e := range entries {
		if in := inflationOf(e); in != nil && in.MayBe57 && !in.Kustomize57 && failsInKustomize(e) {
			roots = append(roots, in.Root)
		}
	}
	slices.Sort(roots)
	return slices.Compact(roots)
}

func failsInKustomize(e *lint.Entry) bool {
	return slices.ContainsFunc(e.Findings, func(f lint.Finding) bool { return f.Code == finding.PostRenderFailed })
}

// WithKustomize57 returns a snapshot in which that version builds those of some overlays that it
// accepts, and their folders.
func WithKustomize57(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
	roots []string,
) (*repo.Snapshot, []string, error) {
	if len(roots) == 0 {
		return snapshot, nil, nil
	}

	older, err := snapshot.WithKustomize57(ctx, roots)
	if err == nil {
		older, err = InflateCharts(ctx, older, options)
	}
	if err != nil {
		return nil, nil, err
	}

	options.Policies = nil
	options.Progress = nil
	options.Roots = nil
	options.Checks = nil
	options.Documents = slices.DeleteFunc(slices.Clone(older.Documents), func(d *repo.Document) bool {
		return d.Built == nil || d.Built.Inflation == nil || !slices.Contains(roots, d.Built.Inflation.Root)
	})
	result, err := Run(ctx, older, options)
	if err != nil {
		return nil, nil, err
	}

	accepted := slices.Clone(roots)
	for _, e := range result.Entries {
		if in := inflationOf(e); in != nil && (failsInKustomize(e) || !in.MayBe57) {
			accepted = slices.DeleteFunc(accepted, func(root string) bool { return root == in.Root })
		}
	}

	if len(accepted) < len(roots) {
		return WithKustomize57(ctx, snapshot, options, accepted)
	}

	return older, accepted, nil
}
