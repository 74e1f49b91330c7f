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

// Replaced names the objects of the later sources of an Application. Of those with one name, Argo
// CD applies only the last.
type Replaced struct {
	Names []object.ID
	// Namespace is that of the destination.
	Namespace string
}

// WithoutOverriddenObjects returns a resolved release without the objects that the later sources of its Application render.
func (o Outcome) WithoutOverriddenObjects(later []Outcome) Outcome {
	for _, source := range later {
		if o.Release.Applier != chartcheck.ArgoCD || source.Release.Resource != o.Release.Resource {
			break
		}
		if source.Rendered != nil {
			o.Release.replaceWith(source.Rendered.Objects)
		}
	}
	if len(o.Release.PostRender.Replaced.Names) > 0 && o.Inputs != (memo.Digest{}) {
		o.Inputs = o.Release.inputs(o.request, o.Values)
	}
	return o
}

// replaceWith notes objects of a later source.
func (r *Release) replaceWith(objects []*unstructured.Unstructured) {
	replaced := &r.PostRender.Replaced
	for _, u := range objects {
		if u.GetName() != "" {
			replaced.Namespace = argocd.DestinationOf(r.Resource).Namespace
			replaced.Names = append(replaced.Names, object.IDIn(u, replaced.Namespace))
		}
	}
}

// drop returns a render without the replaced objects.
func (r Replaced) drop(rendered render.Result) render.Result {
	if len(r.Names) == 0 {
		return rendered
	}

	names := make(map[object.ID]bool, len(r.Names))
	for _, name := range r.Names {
		names[name] = true
	}

	isReplaced := func(u *unstructured.Unstructured) bool { return names[object.IDIn(u, r.Namespace)] }
	rendered.Objects = slices.DeleteFunc(slices.Clone(rendered.Objects), isReplaced)
	rendered.Definitions = slices.DeleteFunc(slices.Clone(rendered.Definitions), isReplaced)
	rendered.Hooks = slices.DeleteFunc(slices.Clone(rendered.Hooks), func(hook render.Hook) bool {
		return isReplaced(hook.Object)
	})
	return rendered
}
