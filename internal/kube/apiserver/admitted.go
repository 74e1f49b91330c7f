package apiserver

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DefaultAndConvert returns a built-in object as an admission policy receives it. In addition to Default, it converts
// the object to the API server's internal version and back, which moves a Secret's stringData into data, for example.
// For a custom resource, or an object that does not decode, it returns obj and false.
func DefaultAndConvert(obj *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	gvk := obj.GroupVersionKind()
	if gvk.Kind == "CustomResourceDefinition" {
		return defaultCRD(obj)
	}

	typed, malformed := decode(obj)
	if typed == nil || hasTypeMismatch(malformed) || !legacyscheme.Scheme.Recognizes(gvk) {
		return Default(obj)
	}

	// If a conversion fails, the defaults alone come closest to the API server's result.
	internal, err := legacyscheme.Scheme.ConvertToVersion(typed, runtime.InternalGroupVersioner)
	if err != nil {
		return Default(obj)
	}
	converted, err := legacyscheme.Scheme.ConvertToVersion(internal, gvk.GroupVersion())
	if err != nil {
		return Default(obj)
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(converted)
	if err != nil {
		return obj, false
	}
	return &unstructured.Unstructured{Object: content}, true
}

// defaultCRD applies the defaults to a CRD without decoding its schemas, which get no defaults and can be megabytes
// in size.
func defaultCRD(crd *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	defaulted, ok := Default(WithoutSchemas(crd))
	originalVersions := values.MapsAt(crd.Object, "spec", "versions")
	defaultedVersions := values.MapsAt(defaulted.Object, "spec", "versions")
	if !ok || len(originalVersions) != len(defaultedVersions) {
		return Default(crd)
	}

	// Restore the fields that WithoutSchemas took out.
	for i, original := range originalVersions {
		for _, field := range []string{"schema", "selectableFields"} {
			if original[field] != nil {
				defaultedVersions[i][field] = original[field]
			}
		}
	}

	return defaulted, true
}
