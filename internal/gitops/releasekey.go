package gitops

import (
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// KeyOfHelmRelease returns the name and namespace of the Helm release that a Flux HelmRelease installs.
// They differ from the resource's own name and namespace if it sets spec.releaseName or spec.targetNamespace.
func KeyOfHelmRelease(resource *unstructured.Unstructured) object.ReleaseKey {
	// The key depends only on the HelmRelease itself, so its references need not be resolved.
	return helmRelease(resource, emptyFacts{}).Key
}

// emptyFacts implements Facts without access to any other resource or Git repository.
type emptyFacts struct{}

// Resource returns nil, which means that the requested resource is unknown.
func (emptyFacts) Resource(_, _, _, _ string) map[string]any { return nil }

// Repository returns fs.ErrNotExist for every repository.
func (emptyFacts) Repository(_, _ string) (remote.Tree, error) {
	return remote.Tree{}, fs.ErrNotExist
}
