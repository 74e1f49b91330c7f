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
	"github.com/portcullis-operator/portcullis/internal/memo"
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
	// SkipsHooks says that hooks stay as they are, and HooksForCertain that they do not, whatever
	// release of Flux the cluster runs.
	SkipsHooks, HooksForCertain bool
	// Inflated takes the place of the steps for the chart of a kustomization file.
	Inflated *Inflated
	// Replaced are the objects that Argo CD takes from a later source instead.
	Replaced Replaced
}

// PostRenderStep is one run of Kustomize.
type PostRenderStep struct {
	build.Transformation

	// Field is where its patches are written.
	Field string `json:"-"`
}

// patches reports whether Kustomize may change the objects.
func (p PostRender) patches() bool {
	return len(p.Steps) > 0 || (p.Inflated != nil && p.Inflated.ID != memo.Digest{})
}

func (p PostRender) changes() bool {
	return len(p.Steps) > 0 || p.Inflated != nil || !p.Metadata.Empty()
}

func fluxPostRender(release flux.HelmRelease) PostRender {
	spec := fields(release.Resource.Object).sub("spec")
	hooks := release.PostRendersHooks()
	out := PostRender{SkipsHooks: hooks == flux.No, HooksForCertain: hooks == flux.Yes}
	var common build.CommonMetadata
	if data, err := json.Marshal(spec["commonMetadata"]); err == nil && json.Unmarshal(data, &common) == nil {
		out.Metadata = common.WithoutInvalidPairs()
	}
	for i, renderer := range spec.maps("postRenderers") {
		out.add(item("spec.postRenderers", i)+".kustomize.patches", renderer.sub("kustomize"))
	}
	return out
}

// add leaves out settings of the wrong type, which the check of the resource itself reports.
func (p *PostRender) add(field string, settings fields) {
	step := PostRenderStep{Field: field}
	data, err := json.Marshal(settings)
	if err == nil && json.Unmarshal(data, &step) == nil && len(step.Patches)+len(step.Images) > 0 {
		p.Steps = append(p.Steps, step)
	}
}

// indexKey follows an object through Kustomize. An annotation would create a map that a patch may depend on.
const indexKey = "portcullisIndex"

// cannotPatch starts the message for a patch that fails.
const cannotPatch = "Kustomize cannot patch what the chart renders: "

// apply returns a render after the steps. If one fails, it returns the render unchanged and the finding.
func (p PostRender) apply(rendered render.Result) (render.Result, *finding.Fault) {
	if p.Inflated != nil {
		return p.Inflated.apply(rendered)
	}

	all := rendered.Objects
	if !p.SkipsHooks {
		all = rendered.WithHooks()
	}

	objects := make([]map[string]any, len(all))
	for i, u := range all {
		objects[i] = maps.Clone(u.Object)
		objects[i][indexKey] = int64(i)
	}

	objects, failure := p.run(objects)
	if failure != nil {
		return rendered, failure
	}

	out := rendered
	out.Objects = nil
	out.Templates = map[object.Ref]string{}
	maps.Copy(out.Templates, rendered.Templates)
	if !p.SkipsHooks {
		out.Hooks = nil
	}

	for _, content := range objects {
		index, _ := content[indexKey].(int64)
		delete(content, indexKey)
		u := &unstructured.Unstructured{Object: p.Metadata.AddTo(content)}
		i := min(max(int(index), 0), len(all)-1) // A patch can write any field.
		out.Templates[object.RefOf(u)] = rendered.Templates[object.RefOf(all[i])]
		if i < len(rendered.Objects) {
			out.Objects = append(out.Objects, u)
		} else {
			hook := rendered.Hooks[i-len(rendered.Objects)]
			hook.Object = u
			out.Hooks = append(out.Hooks, hook)
		}
	}

	return out, nil
}

// run passes objects through Kustomize.
func (p PostRender) run(objects []map[string]any) ([]map[string]any, *finding.Fault) {
	var err error
	for _, step := range p.Steps {
		if objects, err = step.Apply(objects); err != nil {
			field := step.Field
			if failed, ok := errors.AsType[*build.PatchError](err); ok && failed.Index >= 0 {
				field = item(field, failed.Index)
			}
			return nil, &finding.Fault{
				Code:    finding.PostRenderFailed,
				Field:   field,
				Message: cannotPatch + err.Error(),
				Remedy:  remedyPatch,
			}
		}
	}

	return objects, nil
}

// postRenderer patches every render of a release, so that whatever checks and traces objects sees
// what the cluster gets.
type postRenderer struct {
	chartcheck.Renderer

	steps PostRender
	// failure is that of the first render. Later ones try other values.
	first   sync.Once
	failure *finding.Fault
}

func (p *postRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	req.KeepNulls = true // A JSON patch can remove or replace such a key.
	if in := p.steps.Inflated; in != nil {
		req.Print = &in.Flags
	}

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
func (p PostRender) Render(
	ctx context.Context,
	renderer chartcheck.Renderer,
	req render.Request,
) (render.Result, error) {
	if !p.changes() {
		return renderer.Render(ctx, req)
	}
	patching := &postRenderer{Renderer: renderer, steps: p}
	rendered, err := patching.Render(ctx, req)
	if err == nil && patching.failure != nil {
		err = errors.New(patching.failure.Statement())
	}
	return rendered, err
}

// sharesNames reports whether a hook has no name of its own. Kustomize refuses that, so the release
// works only where hooks are kept apart.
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

// postRenderer returns the renderer of a request with the steps of PostRender.
func (r Release) postRenderer(req Request, known Values) *postRenderer {
	steps := r.PostRender
	steps.Inflated = steps.Inflated.with(req, known)
	return &postRenderer{Renderer: req.Tools.Renderer, steps: steps}
}

// checkPostRendered is Check with the steps of PostRender.
func (r Release) checkPostRendered(ctx context.Context, req Request, known Values) (Checked, error) {
	renderer := r.postRenderer(req, known)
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
		out.Faults = finding.Soften(
			out.Faults,
			finding.Because("this may change once the variables of the patches are known"),
			func(f finding.Fault) bool {
				return undecided && ofObject(f) && strings.Contains(f.Statement()+f.Value, "${")
			},
		)
		return out, nil
	}

	failure := *renderer.failure
	uncertain := undecided || len(out.DecisiveSources()) > 0
	if in := r.PostRender.Inflated; in != nil {
		uncertain = uncertain || in.Incomplete
		// Helm accepts both, and Kustomize neither.
		out.Faults = slices.DeleteFunc(out.Faults, func(f finding.Fault) bool {
			return (f.Code == finding.FieldDuplicate && f.Template != "") || f.Code == finding.DuplicateObject
		})
	} else {
		uncertain = uncertain || mayRenderMore(req, out, failure)
	}
	if uncertain && failure.Severity == finding.Error {
		failure = LowerPatchFailure(failure)
	}

	out.Rendered = nil
	out.Faults = append(
		slices.DeleteFunc(out.Faults, ofObject),
		chartcheck.Masked([]finding.Fault{failure}, out.Effective, r.Key.Name, r.Key.Namespace)...)
	return out, nil
}

// remedyPatch is the advice for a patch that Kustomize cannot apply.
const remedyPatch = "correct the patch: the chart must render its target, and the parent of each path " +
	`(in a path, write a "/" inside a key as "~1")`

// LowerPatchFailure returns a PostRenderFailed as the warning for a build that may have more than is known.
func LowerPatchFailure(failure finding.Fault) finding.Fault {
	failure = failure.Lower(finding.Because("this may change with what only the cluster knows"))
	failure.Unchecked = "patch depends on the cluster"
	return failure
}

// mayRenderMore reports whether a patch misses an object that the chart may render in the real cluster.
func mayRenderMore(req Request, checked Checked, failure finding.Fault) bool {
	asks := func(f chart.File) bool { return bytes.Contains(f.Data, []byte("APIVersions.Has")) }
	return strings.Contains(failure.Message, "no matches") &&
		(len(checked.Rendered.Lookups) > 0 || (req.Assumed && slices.ContainsFunc(req.Chart.Files(), asks)))
}
