package object

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// LooksClusterScoped guesses whether an object is cluster-scoped without asking an API server.
// The CRD of a kind may be unknown, so it relies on naming conventions, as in ClusterRole and StorageClass.
// The result is exact for the kinds that hold data, such as Namespace and PersistentVolume.
func LooksClusterScoped(obj *unstructured.Unstructured) bool {
	kind := obj.GetKind()
	switch kind {
	case "Namespace", "PersistentVolume", "CustomResourceDefinition", "APIService", "CSIDriver",
		"MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
		"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding":
		return true
	}

	// The kind Cluster itself describes a cluster, such as a database cluster, and says nothing about scope.
	hasClusterPrefix := strings.HasPrefix(kind, "Cluster") && kind != "Cluster"
	if !hasClusterPrefix && !strings.HasSuffix(kind, "Class") {
		return false
	}

	// A namespace in the manifest overrules the convention, except in the API groups of Kubernetes itself.
	return obj.GetNamespace() == "" || strings.HasSuffix(obj.GroupVersionKind().Group, ".k8s.io")
}
