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

// Outcome is the result of checking one Helm release. It is filled in two stages, so that callers can postpone or skip
// the expensive render: Release.Resolve finds the chart and the values, and Outcome.Check validates and renders them.
type Outcome struct {
	// Checked holds the values, the findings and, after Check, the rendered objects.
	Checked
	// Release is the release that was resolved.
	Release Release
	// Chart is nil if the chart could not be opened. A finding then gives the reason.
	Chart *chart.Chart
	// Inputs is a digest of all inputs to the check, and serves as its cache key. It is zero without a Cache.
	Inputs memo.Digest

	request Request
	cache   *Cache
}

// ReleasesUnder returns the Helm releases that a resource installs in a cluster with the given Flux version.
// It also returns the findings about the resource itself.
func ReleasesUnder(
	version flux.Version, resource *unstructured.Unstructured, facts Facts,
) ([]Release, []finding.Fault) {
	if deploy.KindOf(resource) == flux.KindHelmRelease {
		facts = fluxFacts{Facts: facts, version: version}
	}

	releases, faults := Releases(resource, facts)
	for i, release := range releases {
		releases[i] = release.withDeclaredInstall(resource)
	}

	return releases, faults
}

// Resolve opens the chart of a release and merges its values. The cache may be nil.
func (r Release) Resolve(ctx context.Context, cache *Cache, charts Charts, req Request) Outcome {
	if r.Helm3 && req.Tools.Schemas != nil {
		req.Tools.Schemas = req.Tools.Schemas.ForHelm3()
	}

	outcome := Outcome{Release: r, cache: cache}
	helmChart, err := charts.Open(ctx, r.Chart)
	if err != nil {
		// Some mistakes in the values, such as invalid YAML, can be reported without the chart.
		outcome.Values = r.values(nil, cache)
		outcome.Faults = r.Unchecked(err, outcome.Values)
		return outcome
	}

	req.Chart = helmChart
	outcome.Chart = helmChart
	outcome.request = req
	outcome.Values = r.values(helmChart, cache)
	if cache != nil {
		outcome.Inputs = r.cacheKey(req, outcome.Values)
	}

	return outcome
}

// Check validates the values of a resolved release against its chart, and renders the chart.
// An outcome without a chart is returned unchanged. An error means that the check itself could not run.
func (o Outcome) Check(ctx context.Context) (Outcome, error) {
	if o.Chart == nil {
		return o, nil
	}

	checked, err := o.cache.check(ctx, o.Release, o.request, o.Values, o.Inputs)
	if err != nil {
		return Outcome{}, fmt.Errorf("check the values: %w", err)
	}
	o.Checked = checked

	// A chart can be found locally by its name even though its source, such as a HelmRepository, is missing.
	source := o.Release.Chart
	if source.Unresolved != "" && !source.Unreadable() {
		field := o.Release.Fields.Chart
		warning := chartcheck.Fault(finding.Warning, finding.ReferenceMissing, field, source.Unresolved)
		o.Faults = append(o.Faults, warning)
	}

	return o, nil
}
