package gitops

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Replaced lists the objects that later sources of an Argo CD Application define. If several sources define the same
// object, Argo CD applies only the last definition, so the copy in an earlier chart must not be checked.
type Replaced struct {
	// Names identifies the objects of the later sources.
	Names []object.ID
	// Namespace is the Application's destination namespace, which is the default for objects without a namespace.
	Namespace string
}

// WithoutOverriddenObjects returns a copy of the outcome whose Check skips the objects that later sources of the same
// Application render. later holds the checked releases that follow this release, in order.
func (o Outcome) WithoutOverriddenObjects(later []Outcome) Outcome {
	for _, source := range later {
		isSameApplication := o.Release.Applier == chartcheck.ArgoCD && source.Release.Resource == o.Release.Resource
		if !isSameApplication {
			break
		}
		if source.Rendered != nil {
			o.Release.replaceWith(source.Rendered.Objects)
		}
	}

	// The replaced objects affect the result of the check, so they belong in its cache key.
	hasCacheKey := o.Inputs != memo.Digest{}
	if hasCacheKey && len(o.Release.PostRender.Replaced.Names) > 0 {
		o.Inputs = o.Release.cacheKey(o.request, o.Values)
	}

	return o
}

// replaceWith records that the objects of a later source replace the release's objects with the same identity.
func (r *Release) replaceWith(objects []*unstructured.Unstructured) {
	replaced := &r.PostRender.Replaced
	for _, obj := range objects {
		if obj.GetName() == "" {
			continue // An object with only a generateName replaces nothing.
		}

		replaced.Namespace = argocd.DestinationOf(r.Resource).Namespace
		replaced.Names = append(replaced.Names, object.IDIn(obj, replaced.Namespace))
	}
}

// Overlaps reports whether a rendered chart has any of the replaced objects, CRDs or hooks.
func (r Replaced) Overlaps(rendered render.Result) bool {
	remaining := r.removeFrom(rendered)
	return len(remaining.Objects) < len(rendered.Objects) ||
		len(remaining.Definitions) < len(rendered.Definitions) ||
		len(remaining.Hooks) < len(rendered.Hooks)
}

// removeFrom returns a rendered chart without the replaced objects, CRDs and hooks. It does not modify its input.
func (r Replaced) removeFrom(rendered render.Result) render.Result {
	if len(r.Names) == 0 {
		return rendered
	}

	replacedIDs := make(map[object.ID]bool, len(r.Names))
	for _, id := range r.Names {
		replacedIDs[id] = true
	}

	isReplaced := func(obj *unstructured.Unstructured) bool { return replacedIDs[object.IDIn(obj, r.Namespace)] }
	isReplacedHook := func(hook render.Hook) bool { return isReplaced(hook.Object) }

	rendered.Objects = slices.DeleteFunc(slices.Clone(rendered.Objects), isReplaced)
	rendered.Definitions = slices.DeleteFunc(slices.Clone(rendered.Definitions), isReplaced)
	rendered.Hooks = slices.DeleteFunc(slices.Clone(rendered.Hooks), isReplacedHook)
	return rendered
}
