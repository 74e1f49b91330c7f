package build

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AppliesOthers reports whether the resource leads to further builds.
func (r Resource) AppliesOthers() bool {
	return appliesOthers(values.StringAt(r.Object, "apiVersion"), values.StringAt(r.Object, "kind"))
}

func appliesOthers(apiVersion, kind string) bool {
	known := []deploy.Kind{
		flux.KindKustomization,
		flux.KindResourceSet,
		flux.KindInstance,
		argocd.KindApplication,
		argocd.KindApplicationSet,
	}
	return slices.Contains(known, deploy.KindNamed(apiVersion, kind))
}

// maxNesting ends a chain of resources that keep applying each other under new names.
const maxNesting = 20

// follow builds what a resource applies.
func (r *run) follow(resource *Resource) {
	defer func() {
		if cause := recover(); cause != nil {
			at := resource.at()
			r.problem(Problem{
				File:    at.File,
				Line:    at.Line,
				Name:    resource.name(),
				Message: fmt.Sprintf("the build stopped unexpectedly: %v", cause),
			})
		}
	}()
	r.building = Gap{Cluster: resource.Cluster, Owner: resource}
	depth := 0
	for above := resource.AppliedBy; above != nil; above = above.AppliedBy {
		depth++
	}

	switch kind := deploy.KindIn(resource.Object); {
	case depth > maxNesting:
		r.stopped(resource.at(), resource.name(), obstacle{
			reason: fmt.Sprintf("it is nested more than %d levels deep", maxNesting),
			cause:  causeBuildFailed,
		})
	case kind == flux.KindResourceSet:
		r.buildResourceSet(resource)
	case kind == flux.KindInstance:
		r.buildInstance(resource)
	case kind == argocd.KindApplicationSet:
		r.buildApplicationSet(resource)
	case kind == argocd.KindApplication:
		r.buildApplication(resource)
	default:
		if k, err := readFlux(resource); err != nil {
			r.skip(k.unreadable(err))
		} else {
			r.buildFlux(resource.Cluster, k)
		}
	}
}
