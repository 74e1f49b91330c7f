package object

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// LooksClusterScoped goes by naming conventions, since the CRD of a kind may be unknown. It is
// exact for the kinds that hold data.
func LooksClusterScoped(u *unstructured.Unstructured) bool {
	kind := u.GetKind()
	conventional := (strings.HasPrefix(kind, "Cluster") && kind != "Cluster") || strings.HasSuffix(kind, "Class")
	return (conventional && (u.GetNamespace() == "" || strings.HasSuffix(u.GroupVersionKind().Group, ".k8s.io"))) ||
		slices.Contains([]string{
			"Namespace", "PersistentVolume", "CustomResourceDefinition", "APIService", "CSIDriver", "MutatingWebhookConfiguration",
			"ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
		}, kind)
}
