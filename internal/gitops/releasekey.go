package gitops

import (
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// KeyOfHelmRelease returns the name and the namespace of the release that a HelmRelease installs.
func KeyOfHelmRelease(u *unstructured.Unstructured) object.ReleaseKey {
	return helmRelease(u, unknownReferences{}).Key
}

// unknownReferences knows nothing of what a resource refers to.
type unknownReferences struct{}

// Resource returns nil.
func (unknownReferences) Resource(_, _, _, _ string) map[string]any { return nil }

// Repository finds none.
func (unknownReferences) Repository(_, _ string) (remote.Tree, error) {
	return remote.Tree{}, fs.ErrNotExist
}
