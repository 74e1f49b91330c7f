package diff

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Images returns the images of a workload's containers and init containers, keyed by container name.
func Images(workload *unstructured.Unstructured) map[string]string {
	podSpecPaths := []values.Path{
		{"spec"},                     // Pod
		{"spec", "template", "spec"}, // Deployment, Job and most other workloads
		{"spec", "jobTemplate", "spec", "template", "spec"}, // CronJob
	}

	images := map[string]string{}
	for _, path := range podSpecPaths {
		podSpec := values.At(workload.Object, path...)
		for _, listName := range []string{"initContainers", "containers"} {
			for _, container := range values.MapsAt(podSpec, listName) {
				name := values.StringAt(container, "name")
				images[name] = values.StringAt(container, "image")
			}
		}
	}
	return images
}

// RollsOut reports whether a workload replaces its pods when spec.template changes.
// It does not if it is paused, is scaled to zero, or has the update strategy OnDelete.
func RollsOut(workload *unstructured.Unstructured) bool {
	if !supportsRollout(workload) {
		return false
	}

	spec := workload.Object["spec"]
	isPaused := values.At(spec, "paused") == true
	updatesOnDelete := values.StringAt(spec, "updateStrategy", "type") == "OnDelete"
	replicas, hasReplicas := values.At(spec, "replicas").(int64)
	isScaledToZero := hasReplicas && replicas <= 0

	return !isPaused && !updatesOnDelete && !isScaledToZero
}

// StartsRollout reports whether a write makes a workload replace its pods: it gets another pod template, or is resumed.
// Both states must come from the API server, so that they have its defaults.
func StartsRollout(before, after *unstructured.Unstructured) bool {
	if !RollsOut(after) {
		return false
	}

	wasPaused := values.At(before.Object, "spec", "paused") == true
	oldTemplate := values.At(before.Object, "spec", "template")
	newTemplate := values.At(after.Object, "spec", "template")

	return wasPaused || !reflect.DeepEqual(oldTemplate, newTemplate)
}

func supportsRollout(workload *unstructured.Unstructured) bool {
	switch workload.GroupVersionKind().GroupKind().String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Rollout.argoproj.io":
		return true
	default:
		return false
	}
}
