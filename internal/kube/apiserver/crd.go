package apiserver

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// WithoutSchemas returns a CRD in which the schema of each version is replaced by "type: object". Validating a large
// schema is slow, so callers use this when they need only the rest of the CRD. The argument is not modified.
func WithoutSchemas(crd *unstructured.Unstructured) *unstructured.Unstructured {
	spec, _ := crd.Object["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	if len(versions) == 0 {
		return crd
	}

	versions = slices.Clone(versions)
	for i, item := range versions {
		version, isMap := item.(map[string]any)
		if isMap && version["schema"] != nil {
			versions[i] = withMinimalSchema(version)
		}
	}

	// Shallow copies are enough, and avoid copying the schemas.
	spec = maps.Clone(spec)
	spec["versions"] = versions
	content := maps.Clone(crd.Object)
	content["spec"] = spec

	return &unstructured.Unstructured{Object: content}
}

// withMinimalSchema returns a copy of an item of spec.versions with the smallest valid schema.
func withMinimalSchema(version map[string]any) map[string]any {
	version = maps.Clone(version)
	version["schema"] = map[string]any{"openAPIV3Schema": map[string]any{"type": "object"}}

	// Selectable fields must exist in the schema, so they would now be invalid.
	delete(version, "selectableFields")
	return version
}
