package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// APIVersions reports the Flux resources whose apiVersion is too new or too old for the Flux that the cluster runs.
// If the cluster's own CRD of a resource is known, the validation against that CRD decides instead.
func APIVersions(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			if !flux.IsGroup(obj.GroupVersionKind().Group) {
				continue
			}

			crdSchema, _ := server.Schema(obj.Unstructured) // The validation of the object reports the error.
			if crdSchema.Bundled {
				reportUnservedVersion(obj, cluster.Flux)
			}
		}
	}

	return nil
}

// reportUnservedVersion compares the running Flux with the releases that added and removed an object's API version.
func reportUnservedVersion(obj lint.Object, running flux.Version) {
	lifetime, known := flux.LifetimeOf(obj.GroupVersionKind())
	if !known {
		return
	}

	problem := objectcheck.Problem{Code: finding.APINotServed, Path: values.Path{"apiVersion"}, Local: true}
	switch {
	case running.Before(lifetime.Added):
		problem.Rule = fmt.Sprintf("%s needs Flux 2.%d for this kind, and the cluster runs %s",
			obj.GetAPIVersion(), lifetime.Added, running)
	case lifetime.Removed != 0 && !isProbablyBefore(running, lifetime.Removed):
		problem.Rule = fmt.Sprintf("%s was removed in Flux 2.%d", obj.GetAPIVersion(), lifetime.Removed)
		problem.Remedy = "use " + lifetime.Newest
		if !running.AtLeast(lifetime.Removed) { // The repository does not show the exact version.
			problem = problem.Warn("for an older cluster, " + flux.VersionRemedy)
		}
	default:
		return
	}

	if obj.Owner == nil {
		problem = problem.Warn("this matters if the file is applied unchanged")
	}

	obj.Report(problem)
}

// isProbablyBefore reports whether the cluster runs an earlier release than Flux 2.minor, either certainly or
// judging by the other clusters of the repository.
func isProbablyBefore(running flux.Version, minor int) bool {
	if running.Before(minor) {
		return true
	}
	return running.LikelyBefore != 0 && running.LikelyBefore <= minor
}
