package object

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ScaleTarget returns the workload whose replicas an object sets, and whether the object is an autoscaler: a
// HorizontalPodAutoscaler, or a ScaledObject of KEDA.
func ScaleTarget(u *unstructured.Unstructured) (Ref, bool) {
	switch gvk := u.GroupVersionKind(); {
	case gvk.Group == "autoscaling" && gvk.Kind == "HorizontalPodAutoscaler":
	case gvk.Group == "keda.sh" && gvk.Kind == "ScaledObject":
	default:
		return Ref{}, false
	}
	target, _, err := unstructured.NestedStringMap(u.Object, "spec", "scaleTargetRef")
	if err != nil || target["name"] == "" {
		return Ref{}, false
	}
	// The API server requires the first two of a HorizontalPodAutoscaler, and KEDA has these defaults.
	gvk := schema.FromAPIVersionAndKind(cmp.Or(target["apiVersion"], "apps/v1"), cmp.Or(target["kind"], "Deployment"))
	return Ref{GVK: gvk, Namespace: u.GetNamespace(), Name: target["name"]}, true
}

// AutoscalerKinds returns the kinds that ScaleTarget knows, in the versions to list.
func AutoscalerKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		{Group: "autoscaling", Version: "v2", Kind: "HorizontalPodAutoscaler"},
		{Group: "keda.sh", Version: "v1alpha1", Kind: "ScaledObject"},
	}
}
