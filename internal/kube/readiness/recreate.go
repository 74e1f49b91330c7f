package readiness

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// diagnoseBlockedRecreate detects a Deployment with the strategy Recreate that has only ended pods, such as evicted
// ones. Kubernetes 1.34 continues that rollout when the last pod is deleted, and an ended pod stays.
func diagnoseBlockedRecreate(workload *unstructured.Unstructured, pods []corev1.Pod) Diagnosis {
	recreates := values.StringAt(workload.Object, "spec", "strategy", "type") == "Recreate"
	paused := values.At(workload.Object, "spec", "paused") == true
	awaitsNewPods := Observed(workload) && Replicas(workload) > 0 &&
		number(workload, 0, "status", "updatedReplicas") == 0
	if !recreates || paused || !awaitsNewPods || len(pods) == 0 {
		return Diagnosis{}
	}

	names := make([]string, len(pods))
	for i, pod := range pods {
		if !hasEnded(&pod) || isTerminating(pod) {
			return Diagnosis{}
		}
		names[i] = pod.Name
	}
	slices.Sort(names)

	return Diagnosis{
		Cause:        describeBlockingPods(workload.GetNamespace(), names),
		Remedy:       "Delete each ended pod, and the rollout continues",
		BlockingPods: names,
	}
}

// describeBlockingPods names only one pod, because a condition would cut off a command with many names.
func describeBlockingPods(namespace string, names []string) string {
	if len(names) > 1 {
		return fmt.Sprintf("%d ended pods, such as %s, block the rollout until you delete them", len(names), names[0])
	}
	return fmt.Sprintf(`an ended pod blocks the rollout; run "kubectl delete pod -n %s %s" to continue`,
		namespace, names[0])
}

func isTerminating(pod corev1.Pod) bool {
	return pod.DeletionTimestamp != nil
}
