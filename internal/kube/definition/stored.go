package definition

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Stored returns a copy of a custom resource as the API server would store it: with the defaults of its CRD, and
// without unknown fields. If the set has no CRD for the resource, or the resource cannot be represented as JSON,
// it returns the resource itself and false.
func (s *Set) Stored(resource *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	compiledKind := s.kindOf(resource)
	if compiledKind == nil {
		return resource, false
	}

	defaulted, err := compiledKind.prepare(resource)
	if err != nil {
		return resource, false // Check reports this error as a finding.
	}

	return &unstructured.Unstructured{Object: defaulted.content}, true
}
