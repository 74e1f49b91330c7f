package lint

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is a chart with its values. Chart, Rendered and Check are dropped after the checks,
// unless Options.Keep is set.
type Release struct {
	Key     object.ReleaseKey
	Applier chartcheck.Applier
	// GitOps is nil for the operator's kinds.
	GitOps *gitops.Release
	// Chart is nil if it is not available.
	Chart *chart.Chart
	// Effective are the values above the chart's defaults, and Missing names the sources of further
	// ones that are not known.
	Effective values.Effective
	Missing   []string
	// UnknownSources says which values each of Missing can set.
	UnknownSources values.UnknownSources
	// DecisiveSources are those of Missing that can change the render by more than the text of a stand-in.
	DecisiveSources []string
	// Inputs identifies all that the check of a Flux, Argo CD or Kustomize release depends on. It
	// is zero if that is not known.
	Inputs memo.Digest
	// Rendered is nil if nothing was rendered.
	Rendered *render.Result
	// Renamed is that of Rendered, and outlasts it.
	Renamed []render.Rename
	// Check and Tools are what it was rendered with.
	Check  chartcheck.Release
	Tools  chartcheck.Tools
	Status RenderStatus
	// Charts found its chart. It is nil for the operator's kinds.
	Charts *gitops.Charts
	// Deferred is the Outcome.Render that a survey left out, or nil.
	Deferred func(context.Context) (Outcome, error)

	keptForMasking []*unstructured.Unstructured
}

// RenderStatus says whether a Flux, Argo CD or Kustomize release was rendered.
type RenderStatus int

const (
	// NoRenderDue is for any other release, and for one that the run leaves out.
	NoRenderDue RenderStatus = iota
	// Rendered releases had their objects checked.
	Rendered
	// Unrendered releases lack their chart, or failed.
	Unrendered
)

// RenderSkipped renders a release that a survey left out. It returns nil for any other, and for one
// that does not render.
func (r *Release) RenderSkipped(ctx context.Context) *render.Result {
	if r.Deferred == nil {
		return nil
	}
	o, err := r.Deferred(ctx)
	if err != nil { // A check of its cluster reports it.
		return nil
	}
	return o.Release.Rendered
}

// Rerender renders the release with another chart or other values.
func (r *Release) Rerender(ctx context.Context, c *chart.Chart, effective values.Effective) (*render.Result, error) {
	check := r.Check
	check.Chart = c
	check.Effective = effective
	rendered, err := r.Tools.Renderer.Render(ctx, check.Request())
	if err != nil {
		return nil, err
	}
	return &rendered, nil
}
