package object

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ID identifies an object whatever its API version. A cluster-scoped object has no namespace.
type ID struct {
	schema.GroupKind
	Namespace, Name string
}

// IDIn returns the identity of an object that is applied with a default namespace.
func IDIn(u *unstructured.Unstructured, namespace string) ID {
	namespace = cmp.Or(u.GetNamespace(), namespace)
	if LooksClusterScoped(u) {
		namespace = ""
	}
	return ID{u.GroupVersionKind().GroupKind(), namespace, u.GetName()}
}

// String returns "Kind namespace/name", or "Kind name" without a namespace.
func (id ID) String() string {
	return Ref{GVK: id.WithVersion(""), Namespace: id.Namespace, Name: id.Name}.String()
}
