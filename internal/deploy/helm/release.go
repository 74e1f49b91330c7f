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

// Release predicts how Helm installs and upgrades a release. It implements deploy.Tool.
// The zero value runs the hooks, and waits for workloads and Jobs.
type Release struct {
	NoHooks       bool
	NoWait        bool
	NoWaitForJobs bool
}

// Role returns whether an object is a regular template, a hook, or part of the crds folder.
func (Release) Role(obj deploy.Object) deploy.Role {
	switch {
	case obj.InCRDFolder:
		return deploy.CRDFolder
	case IsHook(obj.Unstructured):
		return deploy.Hook
	}
	return deploy.Regular
}

// Destination returns the local cluster.
func (Release) Destination() deploy.Destination { return deploy.Destination{} }

// Marks returns the label and annotations that Helm adds to a regular template. Hooks and the crds folder get none.
func (r Release) Marks(obj deploy.Object) deploy.Marks {
	if r.Role(obj) != deploy.Regular {
		return deploy.Marks{}
	}
	return deploy.Marks{
		Labels: map[string]string{"app.kubernetes.io/managed-by": "Helm"},
		Annotations: map[string]string{
			AnnotationReleaseName:      obj.Release.Name,
			AnnotationReleaseNamespace: obj.Release.Namespace,
		},
	}
}

// Stages returns the order of an installation. The hooks among the objects must be in the order in which they run.
func (r Release) Stages(objects []deploy.Object) deploy.Order {
	crds := deploy.Stage{Name: "from the crds folder"}
	templates := deploy.Stage{Name: "as a regular template", Awaits: r.waitsFor}
	var preInstall, postInstall []deploy.Stage
	var otherHooks []deploy.Object

	for _, obj := range objects {
		role := r.Role(obj)
		events := HookEvents(obj.Unstructured)

		switch {
		case role == deploy.CRDFolder:
			crds.Objects = append(crds.Objects, obj)
		case role == deploy.Regular:
			templates.Objects = append(templates.Objects, obj)
		case !r.NoHooks && events.Has("pre-install"):
			preInstall = append(preInstall, hookStage("pre-install", obj))
		case !r.NoHooks && events.Has("post-install"):
			postInstall = append(postInstall, hookStage("post-install", obj))
		default:
			otherHooks = append(otherHooks, obj)
		}
	}

	// Helm resolves the kinds of all templates before it runs a hook, so a hook cannot provide their CRDs.
	resolveKinds := deploy.Stage{Name: templates.Name, Resolved: templates.Objects}

	return deploy.Order{
		Stages: slices.Concat([]deploy.Stage{crds, resolveKinds}, preInstall, []deploy.Stage{templates}, postInstall),
		Later:  otherHooks,
		Remedy: "make the needed object a hook that runs earlier, or apply it outside the chart",
	}
}

// waitsFor reports whether Helm certainly waits for an object. For a custom resource, that depends on Helm's version.
func (r Release) waitsFor(obj *unstructured.Unstructured) bool {
	isSkippedJob := r.NoWaitForJobs && obj.GetKind() == "Job"
	if r.NoWait || isSkippedJob {
		return false
	}

	group := obj.GroupVersionKind().Group
	return group == "" || group == "apps" || group == "batch"
}

// hookStage gives a hook its own stage, because Helm runs hooks one by one. It waits only for Jobs and Pods.
func hookStage(event string, hook deploy.Object) deploy.Stage {
	objects := []deploy.Object{hook}
	return deploy.Stage{
		Name:     fmt.Sprintf("as a %s hook of weight %d", event, Weight(hook.Unstructured)),
		Objects:  objects,
		Resolved: objects,
		Atomic:   true,
		Awaits:   func(obj *unstructured.Unstructured) bool { return obj.GetKind() == "Job" || obj.GetKind() == "Pod" },
	}
}
