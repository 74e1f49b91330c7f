package definition

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Default returns a copy of a custom resource as admission sees it: with the defaults of its CRD, and without unknown
// fields. If the resource's version is not served or does not compile, it returns the resource itself and false.
func (c *CRD) Default(resource *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	version, served := c.Version(resource.GroupVersionKind().Version)
	if !served {
		return resource, false
	}

	compiled, err := version.Compiled()
	if err != nil {
		return resource, false // Validating the resource reports this error.
	}

	return compiled.Stored(resource)
}
