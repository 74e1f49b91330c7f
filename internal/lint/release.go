package lint

import (
	"bytes"
	"context"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is a chart with its values. Chart, Rendered and Check are dropped after the checks, unless Options.Keep is set.
type Release struct {
	Key     object.ReleaseKey
	Applier chartcheck.Applier
	// GitOps is nil for the operator's kinds.
	GitOps *gitops.Release
	// Chart is nil if it is not available.
	Chart *chart.Chart
	// Effective are the values above the chart's defaults, and Missing names the sources of further ones that are not known.
	Effective values.Effective
	Missing   []string
	// Inputs identifies all that the check of a Flux, Argo CD or Kustomize release depends on. It is zero if that is not known.
	Inputs memo.Digest
	// Rendered is nil if nothing was rendered.
	Rendered *render.Result
	// Check and Tools are what it was rendered with.
	Check chartcheck.Release
	Tools chartcheck.Tools

	status RenderStatus
	// render is the Outcome.Render that a survey left out, or nil.
	render func(context.Context) (Outcome, error)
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

// RenderSkipped renders a release that a survey left out. It returns nil for any other, and for one that does not render.
func (r *Release) RenderSkipped(ctx context.Context) *render.Result {
	if r.render == nil {
		return nil
	}
	o, err := r.render(ctx)
	if err != nil { // A check of its cluster reports it.
		return nil
	}
	return o.Release.Rendered
}

// Rerender renders the release with another chart or other values.
func (r *Release) Rerender(ctx context.Context, c *chart.Chart, effective values.Effective) (*render.Result, error) {
	check := r.Check
	check.Chart, check.Effective = c, effective
	rendered, err := r.Tools.Renderer.Render(ctx, check.Request())
	if err != nil {
		return nil, err
	}
	return &rendered, nil
}

// mayDeclareReleases is false only if the release certainly renders no others, which have inputs of their own.
func (r *Release) mayDeclareReleases(cache *memo.Cache) bool {
	if namesRelease(memo.Encode(r.Effective.Values())) {
		return true
	}
	return memo.Value(cache, memo.Sum("names a release", r.Chart.Digest), func() (bool, bool) {
		return slices.ContainsFunc(r.Chart.AllFiles(), func(file chart.File) bool {
			ext := path.Ext(file.Name)
			if ext == ".tgz" || ext == ".md" || path.Base(file.Name) == "values.schema.json" {
				return false
			}
			return namesRelease(file.Data) || tools.IsTemplateOfRelease(file.Data)
		}), true
	})
}

func namesRelease(text []byte) bool {
	has := func(part string) bool { return bytes.Contains(text, []byte(part)) }
	return has(flux.GroupHelm+"/v") || (has(argocd.Group+"/v") && has(argocd.KindApplication.Name()))
}
