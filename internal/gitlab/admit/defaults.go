package admit

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
)

// WithDefaults returns a copy of a new resource with the defaults that the mutating webhook stores.
func (*Reviewer) WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	return derive.WithDefaults(resource)
}
