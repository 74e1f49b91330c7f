package compare

import (
	"bytes"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// WithCommitInVersion returns the objects of a release once Flux has appended a commit to the
// version of its chart. It is nil if no template reads the version, or if that render fails.
func (r *ReleaseNode) WithCommitInVersion(ctx context.Context) []*Node {
	if !slices.ContainsFunc(r.Chart.AllFiles(), func(f chart.File) bool { return lint.MayReadVersion(f.Data) }) {
		return nil
	}
	suffixed := lint.WithVersionSuffix(r.Chart)
	if suffixed == nil {
		return nil
	}
	rendered, err := r.Rerender(ctx, suffixed, r.Effective)
	if err != nil {
		return nil
	}
	return r.nodesOf(rendered)
}

// TryUpgrade returns why a release that renders as an install does not render as an upgrade with
// the same inputs, or nil.
func (r *ReleaseNode) TryUpgrade(ctx context.Context) error {
	if !r.chartMentions("IsUpgrade", "IsInstall", "Release.Revision") {
		return nil
	}
	next := *r.Release // The entry keeps its own.
	next.Check.Moment = chartcheck.Moment{Revision: 2, Live: r.LiveObjects()}
	_, err := next.Rerender(ctx, r.Chart, r.Effective)
	return err
}

// chartMentions reports whether a file of the chart or of a packed subchart has one of some texts.
func (r *ReleaseNode) chartMentions(texts ...string) bool {
	return slices.ContainsFunc(r.Chart.AllFiles(), func(f chart.File) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(f.Data, []byte(text)) })
	})
}
