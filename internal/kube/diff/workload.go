package diff

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Images returns the image of each container of a workload, by container name.
func Images(u *unstructured.Unstructured) map[string]string {
	out := map[string]string{}
	for _, pod := range [][]string{{"spec"}, {"spec", "template", "spec"}, {"spec", "jobTemplate", "spec", "template", "spec"}} {
		for _, list := range []string{"initContainers", "containers"} {
			found, _, _ := unstructured.NestedFieldNoCopy(u.Object, append(pod, list)...)
			containers, _ := found.([]any)
			for _, item := range containers {
				container, _ := item.(map[string]any)
				name, _ := container["name"].(string)
				out[name], _ = container["image"].(string)
			}
		}
	}
	return out
}

// RollsOut reports whether a workload replaces its pods when spec.template changes.
func RollsOut(u *unstructured.Unstructured) bool {
	strategy, _, _ := unstructured.NestedString(u.Object, "spec", "updateStrategy", "type")
	paused, _, _ := unstructured.NestedBool(u.Object, "spec", "paused")
	replicas, scaled, _ := unstructured.NestedInt64(u.Object, "spec", "replicas")
	switch u.GroupVersionKind().GroupKind().String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Rollout.argoproj.io":
		return strategy != "OnDelete" && !paused && (!scaled || replicas > 0)
	}
	return false
}
