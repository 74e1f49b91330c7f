package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// Apply returns how Helm updates an object. Helm never deletes an object to update it, and installs the crds folder
// only once.
func (r Release) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	return deploy.Apply{CreateOnly: r.Role(obj) == deploy.CRDFolder}
}
