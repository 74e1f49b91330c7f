package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// Apply never deletes an object to update it, and installs the crds folder only once.
func (r Release) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	return deploy.Apply{CreateOnly: r.Role(o) == deploy.CRDFolder}
}
