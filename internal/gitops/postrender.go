package gitops

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkPostRendered checks a release as the cluster receives it, after post-rendering such as Kustomize patches.
// If post-rendering fails, the result reports that failure and has no objects.
func (r Release) checkPostRendered(ctx context.Context, req Request, vals Values) (Checked, error) {
	renderer := r.newPostRenderer(req, vals)
	needsPostRender := r.PostRender.changesObjects() || len(r.PostRender.Replaced.Names) > 0
	if needsPostRender && !req.NoRender {
		req.Tools.Renderer = renderer
	}

	checked, err := r.Check(ctx, req)
	if err != nil {
		return Checked{}, err
	}

	// A finding about an option from an .argocd-source file should point to that file.
	for i, fault := range checked.Faults {
		checked.Faults[i] = r.overridden(fault)
	}
	if checked.Rendered == nil {
		return checked, nil
	}

	if r.Applier == chartcheck.Flux {
		checked.Faults = r.adjustFaultsForFlux(req.Chart, checked)
	}
	if renderer.failure != nil {
		return r.reportPostRenderFailure(req, checked, *renderer.failure), nil
	}

	checked.Faults = r.PostRender.lowerVariableFaults(checked.Faults)
	return checked, nil
}

// lowerVariableFaults turns an error about an object into a warning if it quotes a variable that a patch may add.
func (p PostRender) lowerVariableFaults(faults []finding.Fault) []finding.Fault {
	hasVariables := p.hasVariables()
	reason := finding.Because("this may change once the variables of the patches are known")

	return finding.Soften(faults, reason, func(fault finding.Fault) bool {
		return hasVariables && isAboutObject(fault) && strings.Contains(fault.Statement()+fault.Value, "${")
	})
}

// hasVariables reports whether any step contains an unresolved variable, such as ${DOMAIN}.
func (p PostRender) hasVariables() bool {
	return values.HasVariable(fmt.Sprint(p.Steps))
}

func isAboutObject(fault finding.Fault) bool {
	return fault.Object != finding.Object{}
}

// reportPostRenderFailure adds the failure to the result. It drops the unpatched objects and the findings about them,
// because the cluster never receives those objects.
func (r Release) reportPostRenderFailure(req Request, checked Checked, failure finding.Fault) Checked {
	if r.mayPostRenderInCluster(req, checked, failure) && failure.Severity == finding.Error {
		failure = LowerPatchFailure(failure)
	}

	if r.PostRender.Inflated != nil {
		// Helm accepts duplicate keys and objects. Kustomize refuses both, so the failure replaces those findings.
		checked.Faults = slices.DeleteFunc(checked.Faults, func(fault finding.Fault) bool {
			return isDuplicateKeyInTemplate(fault) || fault.Code == finding.DuplicateObject
		})
	}

	checked.Rendered = nil
	checked.Faults = slices.DeleteFunc(checked.Faults, isAboutObject)

	masked := chartcheck.Masked([]finding.Fault{failure}, checked.Effective, r.Key.Name, r.Key.Namespace)
	checked.Faults = append(checked.Faults, masked...)
	return checked
}

// mayPostRenderInCluster reports whether post-rendering that failed here may succeed with the cluster's real inputs.
func (r Release) mayPostRenderInCluster(req Request, checked Checked, failure finding.Fault) bool {
	if r.PostRender.hasVariables() || len(checked.DecisiveSources()) > 0 {
		return true
	}
	if inflated := r.PostRender.Inflated; inflated != nil {
		return inflated.Incomplete
	}

	// Kustomize says "no matches" if the target of a patch does not exist.
	return strings.Contains(failure.Message, "no matches") && mayRenderMoreObjects(req, checked.Rendered)
}

// mayRenderMoreObjects reports whether a chart looks up live objects, or tests for APIs that the cluster may serve.
func mayRenderMoreObjects(req Request, rendered *render.Result) bool {
	if len(rendered.Lookups) > 0 {
		return true
	}

	testsForAPI := func(file chart.File) bool { return bytes.Contains(file.Data, []byte("APIVersions.Has")) }
	return req.Assumed && slices.ContainsFunc(req.Chart.Files(), testsForAPI)
}

// LowerPatchFailure turns a PostRenderFailed error into a warning, for a build whose inputs are only partly known.
func LowerPatchFailure(failure finding.Fault) finding.Fault {
	failure = failure.Lower(finding.Because("this may change with what only the cluster knows"))
	failure.Unchecked = "patch depends on the cluster"
	return failure
}

// Render renders a chart and post-renders its objects. A failure of either stage is returned as an error.
func (p PostRender) Render(
	ctx context.Context, renderer chartcheck.Renderer, req render.Request,
) (render.Result, error) {
	if !p.changesObjects() {
		return renderer.Render(ctx, req)
	}

	wrapper := &postRenderer{Renderer: renderer, settings: p}
	rendered, err := wrapper.Render(ctx, req)
	if err != nil {
		return rendered, err
	}
	if wrapper.failure != nil {
		return rendered, errors.New(wrapper.failure.Statement())
	}

	return rendered, nil
}

// postRenderer wraps a renderer and post-renders every result, so that all checks see the objects as they are applied.
type postRenderer struct {
	chartcheck.Renderer

	settings PostRender

	firstRender sync.Once
	// failure is set if post-rendering failed for the first result. Later renders only experiment with other values.
	failure *finding.Fault
}

// newPostRenderer wraps the renderer of a request for one check of the release.
func (r Release) newPostRenderer(req Request, vals Values) *postRenderer {
	settings := r.PostRender
	settings.Inflated = settings.Inflated.forCheck(req, vals)
	return &postRenderer{Renderer: req.Tools.Renderer, settings: settings}
}

// Render implements chartcheck.Renderer. If post-rendering fails, it returns the unpatched objects without an error.
func (p *postRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	// A JSON patch can remove or replace a key whose value is null, so nulls are dropped only after patching.
	req.KeepNulls = true
	if inflated := p.settings.Inflated; inflated != nil {
		req.Print = &inflated.Flags
	}

	rendered, err := p.Renderer.Render(ctx, req)
	if err != nil {
		return rendered, err
	}

	// Kustomize requires unique names. A release without them works only where hooks are not post-rendered.
	settings := p.settings
	if !settings.SkipsHooks && settings.patches() {
		settings.SkipsHooks = hasHookWithoutUniqueName(rendered)
	}

	rendered = settings.Replaced.removeFrom(rendered)
	patched, failure := settings.apply(rendered)
	for _, obj := range patched.Objects {
		object.DropNulls(obj)
	}
	for _, hook := range patched.Hooks {
		object.DropNulls(hook.Object)
	}

	p.firstRender.Do(func() { p.failure = failure })
	return patched, nil
}

// hasHookWithoutUniqueName reports whether a hook is unnamed or has the same identity as another object or hook.
func hasHookWithoutUniqueName(rendered render.Result) bool {
	seen := map[object.Ref]bool{}
	for _, obj := range rendered.Objects {
		seen[object.RefOf(obj)] = true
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
