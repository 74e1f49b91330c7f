package object

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ID identifies a Kubernetes object regardless of its API version, so that two manifests of the same object have
// the same ID. It can be used as a map key.
type ID struct {
	schema.GroupKind
	// Namespace is empty for a cluster-scoped object.
	Namespace string
	Name      string
}

// IDIn returns the ID that an object has once it is applied. A namespaced object without metadata.namespace is
// placed in defaultNamespace.
func IDIn(obj *unstructured.Unstructured, defaultNamespace string) ID {
	id := ID{GroupKind: obj.GroupVersionKind().GroupKind(), Name: obj.GetName()}
	if !LooksClusterScoped(obj) {
		id.Namespace = cmp.Or(obj.GetNamespace(), defaultNamespace)
	}
	return id
}

// String returns "Kind namespace/name", or "Kind name" without a namespace.
func (id ID) String() string {
	ref := Ref{GVK: id.WithVersion(""), Namespace: id.Namespace, Name: id.Name}
	return ref.String()
}
