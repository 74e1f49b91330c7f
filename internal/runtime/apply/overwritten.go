package apply

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// mayBeOverwritten reports whether a foreign object may be the release's own, after "kubectl replace" has removed its
// labels, its owner reference and the operator's field ownership.
//
// That is never certain, because the inventory is written before the apply. It also lists a user's object whose name
// the chart has just begun to render.
func (r request) mayBeOverwritten(live *unstructured.Unstructured) bool {
	_, isLabelled := releaseLabels(live)
	if isLabelled || metav1.GetControllerOf(live) != nil || claimingTool(live) != "" {
		return false
	}
	return r.inInventory != nil && r.inInventory(object.RefOf(r.Unstructured))
}

// hintOverwritten tells how to get an overwritten object back. Labels restore it in place, where deleting it could
// lose keys, data, an address or running pods.
func hintOverwritten(owner Owner, desired *unstructured.Unstructured) string {
	action := "delete it, and the operator creates it again"
	if !isSafeToDelete(desired) {
		action = fmt.Sprintf("do not delete it, but give it the labels %s=%s %s=%s %s=%s, and the operator restores it",
			object.LabelReleaseName, owner.Release.Name,
			object.LabelReleaseNamespace, owner.Release.Namespace,
			object.LabelReleaseKind, owner.Release.Kind)
	}

	return "If it is the release's object and was overwritten, as by kubectl replace, " + action + ". " +
		"Otherwise it is another object of the same name. " + hintTakeOver
}

// isSafeToDelete reports whether the rendered object is all there is to an object, so that deleting it loses nothing.
func isSafeToDelete(desired *unstructured.Unstructured) bool {
	statelessKinds := []string{
		"ConfigMap",
		"HorizontalPodAutoscaler.autoscaling",
		"PodDisruptionBudget.policy",
		"NetworkPolicy.networking.k8s.io",
		"PodMonitor.monitoring.coreos.com",
		"PrometheusRule.monitoring.coreos.com",
		"ServiceMonitor.monitoring.coreos.com",
	}
	return slices.Contains(statelessKinds, desired.GroupVersionKind().GroupKind().String()) && !object.Kept(desired)
}
