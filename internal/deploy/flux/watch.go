package flux

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Watched reports whether a change of a ConfigMap or Secret reconciles the resources that refer to it at once.
func Watched(u *unstructured.Unstructured) bool {
	return u.GetLabels()["reconcile.fluxcd.io/watch"] == "Enabled"
}
