package fluxchecks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UnnamedObjects reports the first object of each HelmRelease that has no unique name, such as a Job with
// generateName. Flux post-renders every release with Kustomize to add its labels, and Kustomize refuses such objects.
func UnnamedObjects(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		if entry.Release.Applier == chartcheck.Flux && entry.Release.Rendered != nil {
			checkObjectNames(entry, cluster.Flux)
		}
	}

	return nil
}

func checkObjectNames(entry *lint.Entry, version flux.Version) {
	for _, obj := range entry.Release.Rendered.Objects {
		if obj.GetName() == "" {
			reportPostRenderFailure(entry, obj, objectcheck.Problem{
				Rule:   "has generateName and no metadata.name, so Flux fails to post-render the release",
				Remedy: "give it a name",
			})
			return
		}
	}

	checkHookNames(entry, version)
}

// checkHookNames reports the first hook that Kustomize refuses. Whether Kustomize sees the hooks depends on
// spec.postRenderStrategy and on the Flux version. Disabling the hooks makes no difference.
func checkHookNames(entry *lint.Entry, version flux.Version) {
	helmRelease := flux.HelmRelease{Resource: entry.Installer(), Version: version}
	postRendersHooks := helmRelease.PostRendersHooks()
	if postRendersHooks == flux.No {
		return
	}

	hook, reason := findHookWithoutUniqueName(entry)
	if hook == nil {
		return
	}

	problem := objectcheck.Problem{
		Rule:   reason + ", so Flux fails to post-render the release",
		Remedy: "set spec.postRenderStrategy: nohooks",
	}
	if postRendersHooks == flux.Unknown {
		problem = problem.Warn("this matters from Flux 2.9 on (" + flux.VersionRemedy + ")")
	}

	reportPostRenderFailure(entry, hook, problem)
}

// findHookWithoutUniqueName returns the first hook whose name is missing or already taken, or nil.
func findHookWithoutUniqueName(entry *lint.Entry) (obj *unstructured.Unstructured, reason string) {
	rendered := entry.Release.Rendered
	taken := map[kustomizeID]bool{}

	// With the strategy "separate", hooks are post-rendered on their own and can only collide with each other.
	if values.StringAt(entry.Installer().Object, "spec", "postRenderStrategy") != "separate" {
		for _, regular := range rendered.Objects {
			taken[kustomizeIDOf(regular)] = true
		}
	}

	for _, hook := range rendered.Hooks {
		id := kustomizeIDOf(hook.Object)
		if id.name == "" {
			return hook.Object, "is a hook with generateName and no metadata.name"
		}
		if taken[id] {
			return hook.Object, "is a hook with the name of another object"
		}
		taken[id] = true
	}

	return nil, ""
}

func reportPostRenderFailure(entry *lint.Entry, obj *unstructured.Unstructured, problem objectcheck.Problem) {
	problem.Code = finding.PostRenderFailed
	if len(entry.Release.DecisiveSources) > 0 {
		problem = problem.Warn("this may change once all values are known")
	}

	lint.Object{Unstructured: obj, Entry: entry, Rendered: true}.Report(problem)
}

// kustomizeID holds the fields by which Kustomize tells objects apart.
type kustomizeID struct{ apiVersion, kind, namespace, name string }

func kustomizeIDOf(obj *unstructured.Unstructured) kustomizeID {
	return kustomizeID{
		apiVersion: obj.GetAPIVersion(),
		kind:       obj.GetKind(),
		namespace:  lint.NamespaceOf(obj, ""),
		name:       obj.GetName(),
	}
}
