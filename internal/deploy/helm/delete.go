package helm

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Delete deletes the templates that are not marked to be kept. Hooks and the crds folder are no part of the release.
func (r Release) Delete(o deploy.Object, _ deploy.OwnerState) deploy.Delete {
	deleted := r.Role(o) == deploy.Regular && !object.Kept(o)
	return deploy.Delete{Prunes: deleted, Cascades: deleted, KeepAnnotation: object.AnnotationResourcePolicy + ": keep"}
}
