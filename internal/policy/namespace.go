package policy

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// NamespaceObject returns a namespace as Set.Namespace takes it, with the name label that the API
// server adds and a manifest lacks.
func NamespaceObject(namespace metav1.Object) map[string]any {
	var out unstructured.Unstructured
	out.SetName(namespace.GetName())
	out.SetLabels(labels.Merge(namespace.GetLabels(), labels.Set{"kubernetes.io/metadata.name": namespace.GetName()}))
	out.SetAnnotations(namespace.GetAnnotations())
	return out.Object
}
