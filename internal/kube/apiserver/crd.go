package apiserver

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// WithoutSchemas returns a CRD with the smallest schema in each version, which takes no time to validate.
func WithoutSchemas(crd *unstructured.Unstructured) *unstructured.Unstructured {
	spec, _ := crd.Object["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	if len(versions) == 0 {
		return crd
	}

	content, spec, versions := maps.Clone(crd.Object), maps.Clone(spec), slices.Clone(versions)
	content["spec"], spec["versions"] = spec, versions
	for i, item := range versions {
		if version, ok := item.(map[string]any); ok && version["schema"] != nil {
			version = maps.Clone(version)
			version["schema"] = map[string]any{"openAPIV3Schema": map[string]any{"type": "object"}}
			delete(version, "selectableFields")
			versions[i] = version
		}
	}

	return &unstructured.Unstructured{Object: content}
}
