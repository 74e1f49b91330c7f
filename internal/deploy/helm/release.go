// Package helm has the rules by which Helm applies the objects of a release.
package helm

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// The annotations by which Helm recognizes the objects of a release.
const (
	AnnotationReleaseName      = "meta.helm.sh/release-name"
	AnnotationReleaseNamespace = "meta.helm.sh/release-namespace"
)

// Release is the deploy.Tool of a release that Helm installs. The zero value runs the hooks and waits for every object.
type Release struct {
	NoHooks, NoWait, NoWaitForJobs bool
}

// Role tells hooks and the crds folder from templates.
func (Release) Role(o deploy.Object) deploy.Role {
	switch {
	case o.InCRDFolder:
		return deploy.CRDFolder
	case IsHook(o.Unstructured):
		return deploy.Hook
	}
	return deploy.Regular
}

// Destination is the cluster of the caller.
func (Release) Destination() deploy.Destination { return deploy.Destination{} }

// Marks returns those of a template. Hooks and the crds folder get none.
func (r Release) Marks(o deploy.Object) deploy.Marks {
	if r.Role(o) != deploy.Regular {
		return deploy.Marks{}
	}
	return deploy.Marks{
		Labels: map[string]string{"app.kubernetes.io/managed-by": "Helm"},
		Annotations: map[string]string{
			AnnotationReleaseName:      o.Release.Name,
			AnnotationReleaseNamespace: o.Release.Namespace,
		},
	}
}

// Stages returns an install, whose hooks are given in the order in which they run. Helm resolves
// the kinds of all templates before it runs a hook or creates anything.
func (r Release) Stages(objects []deploy.Object) deploy.Order {
	order := deploy.Order{Remedy: "make the needed object a hook that runs earlier, or apply it outside the chart"}
	crds := deploy.Stage{Name: "from the crds folder"}
	templates := deploy.Stage{Name: "as a regular template", Awaits: r.awaits}
	var before, after []deploy.Stage
	for _, o := range objects {
		switch role, events := r.Role(o), HookEvents(o.Unstructured); {
		case role == deploy.CRDFolder:
			crds.Objects = append(crds.Objects, o)
		case role == deploy.Regular:
			templates.Objects = append(templates.Objects, o)
		case !r.NoHooks && events.Has("pre-install"):
			before = append(before, hookStage("pre-install", o))
		case !r.NoHooks && events.Has("post-install"):
			after = append(after, hookStage("post-install", o))
		default:
			order.Later = append(order.Later, o)
		}
	}

	lookup := deploy.Stage{Name: templates.Name, Resolved: templates.Objects}
	order.Stages = slices.Concat([]deploy.Stage{crds, lookup}, before, []deploy.Stage{templates}, after)
	return order
}

// awaits leaves out custom resources: whether Helm waits for those depends on its version.
func (r Release) awaits(u *unstructured.Unstructured) bool {
	if r.NoWait || (r.NoWaitForJobs && u.GetKind() == "Job") {
		return false
	}
	return slices.Contains([]string{"", "apps", "batch"}, u.GroupVersionKind().Group)
}

// hookStage holds one hook: Helm runs them one by one, and waits only for Jobs and Pods.
func hookStage(event string, hook deploy.Object) deploy.Stage {
	objects := []deploy.Object{hook}
	return deploy.Stage{
		Name:     fmt.Sprintf("as a %s hook of weight %d", event, Weight(hook.Unstructured)),
		Objects:  objects,
		Resolved: objects,
		Atomic:   true,
		Awaits:   func(u *unstructured.Unstructured) bool { return u.GetKind() == "Job" || u.GetKind() == "Pod" },
	}
}
