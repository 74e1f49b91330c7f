package helm

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Delete returns when Helm deletes an object. An upgrade and an uninstall both delete a regular template, unless it has
// "resource-policy: keep". Hooks and the crds folder are not part of the release, and stay.
func (r Release) Delete(obj deploy.Object, _ deploy.OwnerState) deploy.Delete {
	isRegular := r.Role(obj) == deploy.Regular

	// An uninstall ignores the case and the blanks of the value, but an upgrade does not.
	survivesUpgrade := obj.GetAnnotations()[object.AnnotationResourcePolicy] == "keep"

	return deploy.Delete{
		Prunes:         isRegular && !survivesUpgrade,
		Cascades:       isRegular && !object.Kept(obj),
		KeepAnnotation: object.AnnotationResourcePolicy + ": keep",
	}
}
