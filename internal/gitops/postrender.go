package gitops

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// PostRender is what changes the objects of a chart before they are applied.
type PostRender struct {
	Steps []PostRenderStep
	// Metadata is added after the steps.
	Metadata build.CommonMetadata
	// SkipsHooks says that hooks stay as they are, and HooksForCertain that they do not, whatever release of Flux the cluster runs.
	SkipsHooks, HooksForCertain bool
	// Inflation takes the place of the steps for the chart in ChartField of a kustomization file. IncludesCRDs says that it gets the
	// crds folders too.
	Inflation    *build.Inflation
	ChartField   string
	IncludesCRDs bool
	// Replaced are the objects that Argo CD takes from a later source instead.
	Replaced Replaced
}

// PostRenderStep is one run of Kustomize.
type PostRenderStep struct {
	build.Transformation

	// Field is where its patches are written.
	Field string `json:"-"`
}

// patches reports whether Kustomize runs on the objects.
func (p PostRender) patches() bool { return len(p.Steps) > 0 || p.Inflation != nil }

func (p PostRender) changes() bool { return p.patches() || !p.Metadata.Empty() }

func fluxPostRender(release flux.HelmRelease) PostRender {
	spec, hooks := fields(release.Resource.Object).sub("spec"), release.PostRendersHooks()
	out := PostRender{SkipsHooks: hooks == flux.No, HooksForCertain: hooks == flux.Yes}
	var common build.CommonMetadata
	if data, err := json.Marshal(spec["commonMetadata"]); err == nil && json.Unmarshal(data, &common) == nil {
		out.Metadata = common.Valid()
	}
	for i, renderer := range spec.maps("postRenderers") {
		out.add(item("spec.postRenderers", i)+".kustomize.patches", renderer.sub("kustomize"))
	}
	return out
}

// add leaves out settings of the wrong type, which the check of the resource itself reports.
func (p *PostRender) add(field string, settings fields) {
	step := PostRenderStep{Field: field}
	if data, err := json.Marshal(settings); err == nil && json.Unmarshal(data, &step) == nil && len(step.Patches)+len(step.Images) > 0 {
		p.Steps = append(p.Steps, step)
	}
}

// indexKey follows an object through Kustomize. An annotation would create a map that a patch may depend on.
const indexKey = "portcullisIndex"

// Inputs returns the objects of a render that go to Kustomize.
func (p PostRender) Inputs(rendered render.Result) []map[string]any {
	p.SkipsHooks = p.SkipsHooks || sharesNames(rendered)
	objects := p.inputs(rendered)
	out := make([]map[string]any, 0, len(objects))
	for _, u := range objects {
		out = append(out, u.Object)
	}
	return out
}

// inputs returns the objects, then the hooks, then the definitions.
func (p PostRender) inputs(rendered render.Result) []*unstructured.Unstructured {
	all := slices.Clone(rendered.Objects)
	if !p.SkipsHooks {
		for _, hook := range rendered.Hooks {
			all = append(all, hook.Object)
		}
	}
	if p.IncludesCRDs {
		all = append(all, rendered.Definitions...)
	}
	return all
}

// apply returns a render after the steps. If one fails, it returns the render unchanged and the finding.
func (p PostRender) apply(rendered render.Result) (render.Result, *finding.Fault) {
	all := p.inputs(rendered)
	objects := make([]map[string]any, len(all))
	for i, u := range all {
		objects[i] = maps.Clone(u.Object)
		objects[i][indexKey] = int64(i)
	}
	objects, failure := p.run(objects)
	if failure != nil {
		return rendered, failure
	}
	out, firstDefinition := rendered, len(all)
	out.Objects, out.Templates = nil, map[object.Ref]string{}
	maps.Copy(out.Templates, rendered.Templates)
	if !p.SkipsHooks {
		out.Hooks = nil
	}
	if p.IncludesCRDs {
		out.Definitions = nil
		firstDefinition -= len(rendered.Definitions)
	}
	for _, content := range objects {
		index, _ := content[indexKey].(int64)
		delete(content, indexKey)
		u := &unstructured.Unstructured{Object: p.Metadata.AddTo(content)}
		i := min(max(int(index), 0), len(all)-1) // A patch can write any field.
		out.Templates[object.RefOf(u)] = rendered.Templates[object.RefOf(all[i])]
		switch {
		case i < len(rendered.Objects):
			out.Objects = append(out.Objects, u)
		case i < firstDefinition:
			hook := rendered.Hooks[i-len(rendered.Objects)]
			hook.Object = u
			out.Hooks = append(out.Hooks, hook)
		default:
			out.Definitions = append(out.Definitions, u)
		}
	}
	return out, nil
}

// run passes objects through Kustomize.
func (p PostRender) run(objects []map[string]any) ([]map[string]any, *finding.Fault) {
	failure := func(field string, err error) *finding.Fault {
		return &finding.Fault{Code: finding.PostRenderFailed, Field: field, Message: "Kustomize cannot patch what the chart renders: " + err.Error()}
	}
	var err error
	if p.Inflation != nil {
		if objects, err = p.Inflation.Apply(p.ChartField, objects); err != nil {
			return nil, failure(p.ChartField, err)
		}
	}
	for _, step := range p.Steps {
		if objects, err = step.Apply(objects); err != nil {
			field := step.Field
			if failed, ok := errors.AsType[*build.PatchError](err); ok && failed.Index >= 0 {
				field = item(field, failed.Index)
			}
			return nil, failure(field, err)
		}
	}
	return objects, nil
}

// postRenderer patches every render of a release, so that whatever checks and traces objects sees what the cluster gets.
type postRenderer struct {
	chartcheck.Renderer

	steps PostRender
	// failure is that of the first render. Later ones try other values.
	first   sync.Once
	failure *finding.Fault
}

func (p *postRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	req.KeepNulls = true // A JSON patch can remove or replace such a key.
	rendered, err := p.Renderer.Render(ctx, req)
	if err != nil {
		return rendered, err
	}
	steps := p.steps
	steps.SkipsHooks = steps.SkipsHooks || (steps.patches() && sharesNames(rendered))
	rendered, failure := steps.apply(steps.Replaced.drop(rendered))
	for _, u := range rendered.Objects {
		object.DropNulls(u)
	}
	for _, hook := range rendered.Hooks {
		object.DropNulls(hook.Object)
	}
	p.first.Do(func() { p.failure = failure })
	return rendered, nil
}

// Render renders a release and applies the steps to it.
func (p PostRender) Render(ctx context.Context, renderer chartcheck.Renderer, req render.Request) (render.Result, error) {
	if !p.changes() {
		return renderer.Render(ctx, req)
	}
	patching := &postRenderer{Renderer: renderer, steps: p}
	rendered, err := patching.Render(ctx, req)
	if err == nil && patching.failure != nil {
		err = errors.New(patching.failure.Message)
	}
	return rendered, err
}

// sharesNames reports whether a hook has no name of its own. Kustomize refuses that, so the release works only where hooks are kept apart.
func sharesNames(rendered render.Result) bool {
	seen := map[object.Ref]bool{}
	for _, u := range rendered.Objects {
		seen[object.RefOf(u)] = true
	}
	for _, hook := range rendered.Hooks {
		ref := object.RefOf(hook.Object)
		if seen[ref] || hook.Object.GetName() == "" {
			return true
		}
		seen[ref] = true
	}
	return false
}

// checkPostRendered is Check with the steps of PostRender.
func (r Release) checkPostRendered(ctx context.Context, req Request) (Checked, error) {
	renderer := &postRenderer{Renderer: req.Tools.Renderer, steps: r.PostRender}
	if (r.PostRender.changes() || len(r.PostRender.Replaced.Names) > 0) && !req.NoRender {
		req.Tools.Renderer = renderer
	}
	out, err := r.Check(ctx, req)
	for i, f := range out.Faults {
		out.Faults[i] = r.overridden(f)
	}
	if err != nil || out.Rendered == nil {
		return out, err
	}
	if r.Applier == chartcheck.Flux {
		out.Faults = r.asFluxFails(req.Chart, out)
	}
	ofObject := func(f finding.Fault) bool { return f.Object != finding.Object{} }
	undecided := values.HasVariable(fmt.Sprint(r.PostRender.Steps))
	if renderer.failure == nil {
		out.Faults = finding.Soften(out.Faults, finding.Because("this may change once the variables of the patches are known"), func(f finding.Fault) bool {
			return undecided && ofObject(f) && strings.Contains(f.Message+f.Value, "${")
		})
		return out, nil
	}
	failure := *renderer.failure
	incomplete := r.PostRender.Inflation != nil && r.PostRender.Inflation.Incomplete
	if undecided || incomplete || len(out.Missing) > 0 || mayRenderMore(req, out, failure) {
		failure = failure.Lower(finding.Because("this may change with what only the cluster knows"))
		failure.Unchecked = "patch depends on the cluster"
	}
	out.Rendered = nil
	out.Faults = append(slices.DeleteFunc(out.Faults, ofObject), chartcheck.Masked([]finding.Fault{failure}, out.Effective, r.Key.Name, r.Key.Namespace)...)
	return out, nil
}

// mayRenderMore reports whether a patch misses an object that the chart may render in the real cluster.
func mayRenderMore(req Request, checked Checked, failure finding.Fault) bool {
	asks := func(f chart.File) bool { return bytes.Contains(f.Data, []byte("APIVersions.Has")) }
	return strings.Contains(failure.Message, "no matches") && (len(checked.Rendered.Lookups) > 0 || req.Assumed && slices.ContainsFunc(req.Chart.Files(), asks))
}
