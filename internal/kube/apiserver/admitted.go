package apiserver

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DefaultAndConvert is Default followed by the server's round trip through its internal version, which for example moves the
// stringData of a Secret into its data.
func DefaultAndConvert(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	gvk := u.GroupVersionKind()
	if gvk.Kind == "CustomResourceDefinition" {
		return defaultCRD(u)
	}

	typed, malformed := decode(u)
	if typed == nil || !onlyUnknown(malformed) || !legacyscheme.Scheme.Recognizes(gvk) {
		return Default(u)
	}

	stored, err := legacyscheme.Scheme.ConvertToVersion(typed, runtime.InternalGroupVersioner)
	if err == nil {
		typed, err = legacyscheme.Scheme.ConvertToVersion(stored, gvk.GroupVersion())
	}
	if err != nil {
		return Default(u)
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return u, false
	}

	return &unstructured.Unstructured{Object: content}, true
}

// defaultCRD is Default without decoding the schemas, which get no defaults and can have megabytes.
func defaultCRD(crd *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	defaulted, known := Default(WithoutSchemas(crd))
	written := values.MapsAt(crd.Object, "spec", "versions")
	versions := values.MapsAt(defaulted.Object, "spec", "versions")
	if !known || len(written) != len(versions) {
		return Default(crd)
	}

	for i, version := range written {
		for _, field := range []string{"schema", "selectableFields"} {
			if version[field] != nil {
				versions[i][field] = version[field]
			}
		}
	}

	return defaulted, true
}
