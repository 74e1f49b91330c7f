package gitops

import (
	"encoding/json"
	"errors"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// indexKey is a temporary top-level field that identifies an object while Kustomize renames or reorders it.
// An annotation would not do: it would create metadata.annotations, and a patch may depend on whether that map exists.
const indexKey = "portcullisIndex"

// PostRender describes the changes that a GitOps tool makes to the objects of a chart after Helm has rendered them
// and before they are applied.
type PostRender struct {
	// Steps are the Kustomize post-renderers of a HelmRelease, in order.
	Steps []PostRenderStep
	// Metadata holds the labels and annotations that are added after the Steps.
	Metadata build.CommonMetadata
	// SkipsHooks is true if Helm hooks are left unchanged.
	SkipsHooks bool
	// HooksForCertain is true if hooks are post-rendered by every Flux version that the cluster may run.
	HooksForCertain bool
	// Inflated is the Kustomize build around a chart in a kustomization file. If set, it runs instead of the Steps.
	Inflated *Inflated
	// Replaced lists the objects that Argo CD takes from a later source of the Application instead.
	Replaced Replaced
}

// PostRenderStep is one run of Kustomize.
type PostRenderStep struct {
	build.Transformation

	// Field locates the step's patches in the resource, such as spec.postRenderers[0].kustomize.patches.
	Field string `json:"-"`
}

// fluxPostRender reads spec.postRenderers and spec.commonMetadata of a HelmRelease.
// It skips settings of the wrong type, which the schema check of the HelmRelease reports.
func fluxPostRender(release flux.HelmRelease) PostRender {
	spec := fields(release.Resource.Object).sub("spec")
	includesHooks := release.PostRendersHooks()
	postRender := PostRender{SkipsHooks: includesHooks == flux.No, HooksForCertain: includesHooks == flux.Yes}

	var metadata build.CommonMetadata
	if decodeSettings(spec["commonMetadata"], &metadata) {
		postRender.Metadata = metadata.WithoutInvalidPairs()
	}

	for i, renderer := range spec.maps("postRenderers") {
		step := PostRenderStep{Field: item("spec.postRenderers", i) + ".kustomize.patches"}
		if !decodeSettings(renderer.sub("kustomize"), &step) {
			continue
		}
		if len(step.Patches) > 0 || len(step.Images) > 0 {
			postRender.Steps = append(postRender.Steps, step)
		}
	}

	return postRender
}

// decodeSettings converts unstructured settings to a struct, and reports whether they fit its type.
func decodeSettings[T any](settings any, target *T) bool {
	data, err := json.Marshal(settings)
	if err != nil {
		return false
	}
	return json.Unmarshal(data, target) == nil
}

// patches reports whether Kustomize may patch the objects.
func (p PostRender) patches() bool {
	buildMayPatch := p.Inflated != nil && p.Inflated.ID != memo.Digest{}
	return len(p.Steps) > 0 || buildMayPatch
}

// changesObjects reports whether there are any steps, Kustomize build or metadata to apply.
func (p PostRender) changesObjects() bool {
	return len(p.Steps) > 0 || p.Inflated != nil || !p.Metadata.Empty()
}

// apply post-renders the objects of a chart. If a step fails, it returns the unchanged input and a finding.
func (p PostRender) apply(rendered render.Result) (render.Result, *finding.Fault) {
	if p.Inflated != nil {
		return p.Inflated.apply(rendered)
	}

	originals := rendered.Objects
	if !p.SkipsHooks {
		originals = rendered.WithHooks()
	}

	contents := make([]map[string]any, len(originals))
	for i, original := range originals {
		contents[i] = maps.Clone(original.Object)
		contents[i][indexKey] = int64(i)
	}

	patched, failure := p.runSteps(contents)
	if failure != nil {
		return rendered, failure
	}

	return p.assembleResult(rendered, originals, patched), nil
}

// runSteps passes objects through each Kustomize step, and stops at the first failure.
func (p PostRender) runSteps(objects []map[string]any) ([]map[string]any, *finding.Fault) {
	for _, step := range p.Steps {
		patched, err := step.Apply(objects)
		if err != nil {
			field := step.Field
			if patchErr, ok := errors.AsType[*build.PatchError](err); ok && patchErr.Index >= 0 {
				field = item(field, patchErr.Index)
			}
			return nil, new(patchFailedFault(field, err))
		}
		objects = patched
	}

	return objects, nil
}

// assembleResult returns a copy of rendered that holds the patched objects with the common metadata.
// Each object keeps the template name and the hook settings of its original. In originals, the hooks come last.
func (p PostRender) assembleResult(
	rendered render.Result, originals []*unstructured.Unstructured, patched []map[string]any,
) render.Result {
	result := rendered
	result.Objects = nil
	result.Templates = map[object.Ref]string{}
	maps.Copy(result.Templates, rendered.Templates)
	if !p.SkipsHooks {
		result.Hooks = nil
	}

	for _, content := range patched {
		// A patch can overwrite any field, so the index is clamped to the valid range.
		storedIndex, _ := content[indexKey].(int64)
		index := min(max(int(storedIndex), 0), len(originals)-1)
		delete(content, indexKey)

		obj := &unstructured.Unstructured{Object: p.Metadata.AddTo(content)}
		result.Templates[object.RefOf(obj)] = rendered.Templates[object.RefOf(originals[index])]
		if index < len(rendered.Objects) {
			result.Objects = append(result.Objects, obj)
			continue
		}

		hook := rendered.Hooks[index-len(rendered.Objects)]
		hook.Object = obj
		result.Hooks = append(result.Hooks, hook)
	}

	return result
}

// patchFailedFault returns the finding for a patch that Kustomize cannot apply.
func patchFailedFault(field string, err error) finding.Fault {
	return finding.Fault{
		Code:    finding.PostRenderFailed,
		Field:   field,
		Message: "Kustomize cannot patch what the chart renders: " + err.Error(),
		Remedy: "correct the patch: the chart must render its target, and the parent of each path " +
			`(in a path, write a "/" inside a key as "~1")`,
	}
}
