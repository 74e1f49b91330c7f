package apiserver

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
)

// Admitted is Default followed by the server's round trip through its internal version, which for example moves the
// stringData of a Secret into its data.
func Admitted(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	gvk := u.GroupVersionKind()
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
