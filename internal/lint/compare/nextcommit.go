package compare

import (
	"bytes"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// WithCommitInVersion renders the release with a commit appended to the version of its chart, and returns the objects.
//
// Flux appends the commit under "reconcileStrategy: Revision". Every commit then changes each field that contains the
// chart's version, even if the commit does not touch the release.
//
// It returns nil if no file of the chart reads the version, or if the chart fails to load or render with the suffix.
func (r *ReleaseNode) WithCommitInVersion(ctx context.Context) []*Node {
	readsVersion := func(file chart.File) bool { return lint.MayReadVersion(file.Data) }
	if !slices.ContainsFunc(r.Chart.AllFiles(), readsVersion) {
		return nil
	}

	suffixedChart := lint.WithVersionSuffix(r.Chart)
	if suffixedChart == nil {
		return nil
	}

	rendered, err := r.Rerender(ctx, suffixedChart, r.Effective)
	if err != nil {
		return nil
	}

	return r.nodesOf(rendered)
}

// TryUpgrade renders an installed release as an upgrade with the same chart and values, and returns the render's error.
// It finds charts that install, but fail as soon as the next commit upgrades them.
func (r *ReleaseNode) TryUpgrade(ctx context.Context) error {
	// Save the render if the chart never asks whether it is being upgraded.
	if !r.chartContainsAny("IsUpgrade", "IsInstall", "Release.Revision") {
		return nil
	}

	// Work on a copy, because the lint.Entry shares the release.
	upgraded := *r.Release
	upgraded.Check.Moment = chartcheck.Moment{Revision: firstUpgradeRevision, Live: r.LiveObjects()}
	_, err := upgraded.Rerender(ctx, r.Chart, r.Effective)

	return err
}

// chartContainsAny reports whether a file of the chart, or of a packed subchart, contains one of the texts.
func (r *ReleaseNode) chartContainsAny(texts ...string) bool {
	for _, file := range r.Chart.AllFiles() {
		for _, text := range texts {
			if bytes.Contains(file.Data, []byte(text)) {
				return true
			}
		}
	}

	return false
}
