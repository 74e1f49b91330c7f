package compare

import (
	"bytes"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// WithCommitInVersion returns the objects of a release once Flux has appended a commit to the version of its chart. It is nil if no
// template reads the version, or if that render fails.
func (r *ReleaseNode) WithCommitInVersion(ctx context.Context) []*Node {
	files := slices.Clone(r.Chart.Files())
	if !slices.ContainsFunc(files, func(f chart.File) bool { return bytes.Contains(f.Data, []byte("Chart.Version")) }) {
		return nil
	}
	for i, f := range files {
		if f.Name == "Chart.yaml" {
			files[i].Data = gitops.WithBuildMetadata(f.Data, r.Chart.Ref.Version, "+0123456789ab")
		}
	}
	suffixed, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		return nil
	}
	rendered, err := r.Rerender(ctx, suffixed, r.Effective)
	if err != nil {
		return nil
	}
	return r.nodesOf(rendered)
}
