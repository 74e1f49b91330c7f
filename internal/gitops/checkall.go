package gitops

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Outcome is the result for one release of a resource.
type Outcome struct {
	Checked
	Release Release
	// Chart is nil where it could not be opened; a finding says why.
	Chart *chart.Chart
	// Inputs identifies all that the check depends on. It is zero without a Cache.
	Inputs memo.Digest
	// Skipped says that the caller left the release out. It has its chart and values, and no findings.
	Skipped bool
	// Resume does the check that was left out. It is nil unless Skipped is set.
	Resume func(context.Context) (Checked, error)
}

// CheckAll resolves the releases of a resource, opens their charts and checks them. It also returns the findings of the resource
// itself. If skip is not nil, it sees each release with its chart and merged values, and may leave it out.
func CheckAll(ctx context.Context, u *unstructured.Unstructured, facts Facts, charts Charts, req Request, skip func(Outcome) bool) ([]Outcome, []finding.Fault, error) {
	return (*Cache)(nil).CheckAll(ctx, u, facts, charts, req, skip)
}

// CheckAll is the function of the same name with a cache.
func (c *Cache) CheckAll(ctx context.Context, u *unstructured.Unstructured, facts Facts, charts Charts, req Request, skip func(Outcome) bool) ([]Outcome, []finding.Fault, error) {
	if deploy.KindOf(u) == flux.KindHelmRelease {
		facts = underFlux{facts, req.Flux}
	}
	releases, own := Releases(u, facts)
	out := make([]Outcome, len(releases))
	for i, release := range slices.Backward(releases) {
		for _, later := range out[i+1:] {
			if release.Applier != chartcheck.ArgoCD || later.Release.Resource != release.Resource {
				break
			}
			if later.Rendered != nil {
				release.replaceWith(later.Rendered.Objects)
			}
		}
		var err error
		if out[i], err = release.declared(u).outcome(ctx, c, charts, req, skip); err != nil {
			return nil, nil, fmt.Errorf("check the values: %w", err)
		}
	}
	return out, own, nil
}

func (r Release) outcome(ctx context.Context, cache *Cache, charts Charts, req Request, skip func(Outcome) bool) (Outcome, error) {
	out := Outcome{Release: r}
	if r.Helm3 && req.Tools.Schemas != nil {
		req.Tools.Schemas = req.Tools.Schemas.ForHelm3()
	}
	opened, err := charts.Open(ctx, r.Chart)
	if err != nil {
		out.Values = r.Values(nil)
		out.Faults = r.Unchecked(err)
		return out, nil
	}
	out.Chart, req.Chart = opened, opened
	if skip != nil || cache != nil {
		out.Values = r.Values(opened)
	}
	if cache != nil {
		out.Inputs = r.inputs(req, out.Values)
	}
	if skip != nil && skip(out) {
		out.Skipped, out.Faults = true, nil
		merged, inputs := out.Values, out.Inputs
		out.Resume = func(ctx context.Context) (Checked, error) { return cache.check(ctx, r, req, merged, inputs) }
		return out, nil
	}
	if out.Checked, err = cache.check(ctx, r, req, out.Values, out.Inputs); err == nil && r.Chart.Unresolved != "" {
		out.Faults = append(out.Faults, chartcheck.Fault(finding.Warning, finding.ReferenceMissing, r.Fields.Chart, r.Chart.Unresolved))
	}
	return out, err
}
