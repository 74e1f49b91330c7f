package helm

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Delete returns when Helm deletes an object. An upgrade and an uninstall both delete a regular template, unless it has
// "resource-policy: keep". Hooks and the crds folder are not part of the release, and stay.
func (r Release) Delete(obj deploy.Object, _ deploy.OwnerState) deploy.Delete {
	deleted := r.Role(obj) == deploy.Regular && !object.Kept(obj)
	return deploy.Delete{Prunes: deleted, Cascades: deleted, KeepAnnotation: object.AnnotationResourcePolicy + ": keep"}
}
