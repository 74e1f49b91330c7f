package object

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// AppliedName is what Argo CD tells objects apart by.
type AppliedName struct{ Kind, Namespace, Name string }

// NameIn returns the name of an object that is applied with a default namespace.
func NameIn(u *unstructured.Unstructured, namespace string) AppliedName {
	if namespace = cmp.Or(u.GetNamespace(), namespace); LooksClusterScoped(u) {
		namespace = ""
	}
	return AppliedName{u.GroupVersionKind().GroupKind().String(), namespace, u.GetName()}
}
