package fleet

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// GitOps is the Checker of Flux HelmReleases, Argo CD Applications, kustomization files and chart folders.
type GitOps struct {
	// Charts is called for each resource, so that a run without one opens no chart.
	Charts func() (gitops.Charts, error)
	Tools  chartcheck.Tools
	// Cache may be nil.
	Cache *gitops.Cache
}

// Kinds returns the kinds that install charts.
func (GitOps) Kinds() []schema.GroupVersionKind { return append(gitops.Kinds(), gitops.FileKinds()...) }

// Namespaced is false for the kinds that are files, not resources of a cluster.
func (GitOps) Namespaced(kind string) bool {
	return !slices.Contains([]string{gitops.ChartKind().Kind, types.KustomizationKind, types.ComponentKind}, kind)
}

// Check resolves every chart that a resource installs. A finding of the resource itself concerns each of its releases.
func (k GitOps) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	charts, err := k.Charts()
	if err != nil {
		return nil, err
	}
	releases, own := gitops.ReleasesUnder(req.Flux, req.Object, renderedFacts{req.Resources, req.Entry, req.ChartFiles})
	if len(releases) == 0 {
		return []lint.Outcome{{Faults: own}}, nil
	}
	return k.resolve(ctx, req, charts, releases, own), nil
}

// resolve gives each release its chart and values. Own are the findings of their resource.
func (k GitOps) resolve(
	ctx context.Context,
	req lint.Request,
	charts gitops.Charts,
	releases []gitops.Release,
	own []finding.Fault,
) []lint.Outcome {
	request := gitops.Request{
		Tools:              k.Tools,
		Capabilities:       req.Capabilities,
		Assumed:            req.Assumed,
		KubeVersionAssumed: req.KubeVersionAssumed,
		NoRender:           req.NoRender,
		Flux:               req.Flux,
		ForOwner:           true,
	}
	found := make([]gitops.Outcome, len(releases))
	out := make([]lint.Outcome, len(releases))
	for i, release := range releases {
		found[i] = release.Resolve(ctx, k.Cache, charts, request)
		render := func(ctx context.Context) (lint.Outcome, error) {
			checked, err := found[i].WithoutOverriddenObjects(found[i+1:]).Check(ctx)
			// Only a failure is put down to the patch. Values that are not known would also turn every loss into a warning.
			if patch := valuesPatch(req.Entry); err == nil && patch != "" && valuesMayRepair(checked) {
				checked, err = release.Lacking("the encrypted patch "+patch).
					Resolve(ctx, k.Cache, charts, request).
					WithoutOverriddenObjects(found[i+1:]).
					Check(ctx)
			}
			if err != nil {
				return lint.Outcome{}, err
			}

			found[i].Rendered = checked.Rendered
			violations, err := checkPolicies(ctx, checked, req)
			return lint.Outcome{
				Release: releaseOf(checked, &charts),
				Faults:  slices.Concat(checked.Faults, own, violations),
			}, err
		}
		out[i] = lint.Outcome{Release: releaseOf(found[i], &charts), Faults: slices.Clone(own), Render: render}
	}

	return out
}

// valuesMayRepair reports whether a release is not rendered although its templates parse.
func valuesMayRepair(o gitops.Outcome) bool {
	return o.Rendered == nil && !slices.ContainsFunc(o.Faults, func(f finding.Fault) bool { return f.OfTemplate })
}

// valuesPatch returns a patch that may set values of a written resource and was not applied, or nothing.
func valuesPatch(e *lint.Entry) string {
	if e == nil || e.Parent != nil || e.Document.Built == nil {
		return ""
	}
	return e.Document.Built.ValuesPatch
}

// checkPolicies applies the policies that cover a release. The operator's kinds apply them as their webhook does.
func checkPolicies(ctx context.Context, o gitops.Outcome, req lint.Request) ([]finding.Fault, error) {
	if len(req.Policies.Policies) == 0 {
		return nil, nil
	}
	o.Effective = o.Effective.ForOwner()
	return o.CheckPolicies(ctx, req.Policies, req.Object, nil)
}

func releaseOf(o gitops.Outcome, charts *gitops.Charts) *lint.Release {
	var renamed []render.Rename
	if o.Rendered != nil {
		renamed = o.Rendered.Renamed
	}

	return &lint.Release{
		Key:             o.Release.Key,
		Applier:         o.Release.Applier,
		GitOps:          new(o.Release),
		Chart:           o.Chart,
		Effective:       o.Effective.ForOwner(),
		Missing:         o.Missing,
		Rendered:        o.Rendered,
		Check:           o.Input,
		Tools:           o.Tools,
		Inputs:          o.Inputs,
		Renamed:         renamed,
		Charts:          charts,
		UnknownSources:  o.Unknown,
		DecisiveSources: o.DecisiveSources(),
	}
}

// Schema returns the JSON schema of a resource with the values of its chart.
func (k GitOps) Schema(ctx context.Context, req lint.Request) (map[string]any, error) {
	u := req.Object
	if u.Object["spec"] == nil && u.Object["helmCharts"] == nil {
		return nil, fmt.Errorf("the values of a %s depend on its chart; name a file with one: -f FILE", u.GetKind())
	}

	charts, err := k.Charts()
	if err != nil {
		return nil, err
	}

	releases, _ := gitops.Releases(u, req.Resources)
	if len(releases) == 0 {
		return nil, fmt.Errorf("%s %s installs no chart", u.GetKind(), u.GetName())
	}

	opened, err := charts.Open(ctx, releases[0].Chart)
	if err != nil {
		return nil, fmt.Errorf("open the chart of %s %s: %w", u.GetKind(), u.GetName(), err)
	}

	of, definitions, err := k.Tools.Schemas.Document(opened)
	if err != nil {
		return nil, fmt.Errorf("read the schema of chart %s: %w", opened.Ref, err)
	}

	return map[string]any{
		"$schema":     "http://json-schema.org/draft-07/schema#",
		"title":       u.GetKind() + " with chart " + opened.Ref.String(),
		"definitions": definitions,
		"type":        "object",
		"properties":  nested(strings.Split(releases[0].ValuesField, "."), of),
	}, nil
}

// nested returns the properties that lead to a schema at a field.
func nested(field []string, of map[string]any) map[string]any {
	name, index, isItem := strings.Cut(strings.TrimSuffix(field[0], "]"), "[")
	if len(field) > 1 {
		of = map[string]any{"type": "object", "properties": nested(field[1:], of)}
	}
	if i, err := strconv.Atoi(index); isItem && err == nil {
		items := make([]any, i+1)
		for before := range items {
			items[before] = map[string]any{}
		}
		items[i] = of
		of = map[string]any{"type": "array", "items": items}
	}
	return map[string]any{name: of}
}
