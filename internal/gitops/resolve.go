package gitops

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Outcome is the result for one release of a resource. Release.Resolve gives it its chart and
// values, and Check the rest.
type Outcome struct {
	Checked
	Release Release
	// Chart is nil where it could not be opened; a finding says why.
	Chart *chart.Chart
	// Inputs identifies all that the check depends on. It is zero without a Cache.
	Inputs memo.Digest

	request Request
	cache   *Cache
}

// ReleasesUnder returns the releases of a resource in a cluster with some version of Flux, and the
// findings of the resource itself.
func ReleasesUnder(version flux.Version, u *unstructured.Unstructured, facts Facts) ([]Release, []finding.Fault) {
	if deploy.KindOf(u) == flux.KindHelmRelease {
		facts = underFlux{facts, version}
	}
	releases, own := Releases(u, facts)
	for i, release := range releases {
		releases[i] = release.declared(u)
	}
	return releases, own
}

// Resolve opens the chart of a release and merges its values. The cache may be nil.
func (r Release) Resolve(ctx context.Context, cache *Cache, charts Charts, req Request) Outcome {
	if r.Helm3 && req.Tools.Schemas != nil {
		req.Tools.Schemas = req.Tools.Schemas.ForHelm3()
	}

	out := Outcome{Release: r, cache: cache}
	opened, err := charts.Open(ctx, r.Chart)
	if err != nil {
		out.Values = r.values(nil, cache)
		out.Faults = r.Unchecked(err, out.Values)
		return out
	}

	req.Chart = opened
	out.Chart, out.request, out.Values = opened, req, r.values(opened, cache)
	if cache != nil {
		out.Inputs = r.inputs(req, out.Values)
	}

	return out
}

// Check checks the values of a resolved release against its chart, and renders it. One without a
// chart is returned as it is.
func (o Outcome) Check(ctx context.Context) (Outcome, error) {
	if o.Chart == nil {
		return o, nil
	}
	out := o
	r := o.Release
	var err error
	if out.Checked, err = o.cache.check(ctx, r, o.request, o.Values, o.Inputs); err != nil {
		return Outcome{}, fmt.Errorf("check the values: %w", err)
	}
	if r.Chart.Unresolved != "" && !r.Chart.Unreadable() {
		out.Faults = append(
			out.Faults,
			chartcheck.Fault(finding.Warning, finding.ReferenceMissing, r.Fields.Chart, r.Chart.Unresolved),
		)
	}
	return out, nil
}
