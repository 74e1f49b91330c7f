package build

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxNesting ends a chain of resources that keep applying each other under new names.
const maxNesting = 20

// follow builds the objects that a Flux or Argo CD resource applies, and adds them to the result.
// A panic is reported as an error of that resource, so that the rest of the repository is still built.
func (r *run) follow(resource *Resource) {
	defer func() {
		if cause := recover(); cause != nil {
			position := resource.positionAt()
			r.reportProblem(Problem{
				File:    position.File,
				Line:    position.Line,
				Name:    resource.name(),
				Message: fmt.Sprintf("the build stopped unexpectedly: %v", cause),
			})
		}
	}()

	r.building = Gap{Cluster: resource.Cluster, Owner: resource}
	if resource.nestingDepth() > maxNesting {
		reason := fmt.Sprintf("it is nested more than %d levels deep", maxNesting)
		r.reportObstacle(resource.positionAt(), resource.name(), obstacle{reason: reason, cause: causeBuildFailed})
		return
	}

	switch deploy.KindIn(resource.Object) { //nolint:exhaustive // Only kinds that apply others are followed.
	case flux.KindResourceSet:
		r.buildResourceSet(resource)
	case flux.KindInstance:
		r.buildFluxInstance(resource)
	case argocd.KindApplicationSet:
		r.buildApplicationSet(resource)
	case argocd.KindApplication:
		r.buildApplication(resource)
	default:
		r.followKustomization(resource)
	}
}

// followKustomization builds a Flux Kustomization, or reports it as not checked if a field has the wrong type.
func (r *run) followKustomization(resource *Resource) {
	kustomization, err := readFlux(resource)
	if err != nil {
		r.reportSkipped(kustomization.unreadable(err))
		return
	}
	r.buildFlux(resource.Cluster, kustomization)
}

// nestingDepth counts the owners above the resource. It is 0 for a resource that nothing applies.
func (r *Resource) nestingDepth() int {
	depth := 0
	for owner := r.AppliedBy; owner != nil; owner = owner.AppliedBy {
		depth++
	}
	return depth
}

// AppliesOthers reports whether the resource leads to further builds, as a Flux Kustomization or an Application does.
// A HelmRelease does not count, because this package renders no charts.
func (r Resource) AppliesOthers() bool {
	return appliesOthers(values.StringAt(r.Object, "apiVersion"), values.StringAt(r.Object, "kind"))
}

func appliesOthers(apiVersion, kind string) bool {
	followedKinds := []deploy.Kind{
		flux.KindKustomization,
		flux.KindResourceSet,
		flux.KindInstance,
		argocd.KindApplication,
		argocd.KindApplicationSet,
	}
	return slices.Contains(followedKinds, deploy.KindNamed(apiVersion, kind))
}
