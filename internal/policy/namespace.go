package policy

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// NamespaceObject converts a Namespace to the form that Set.Namespace takes. The result has only the name, labels and
// annotations, which policies read through namespaceSelector and the CEL variable namespaceObject.
func NamespaceObject(namespace metav1.Object) map[string]any {
	// The API server adds this label to every Namespace, but a manifest in Git usually does not have it.
	nameLabel := labels.Set{"kubernetes.io/metadata.name": namespace.GetName()}

	var object unstructured.Unstructured
	object.SetName(namespace.GetName())
	object.SetLabels(labels.Merge(namespace.GetLabels(), nameLabel))
	object.SetAnnotations(namespace.GetAnnotations())
	return object.Object
}
