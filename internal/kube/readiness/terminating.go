package readiness

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxDeletionDelay is how long a kubelet may take to remove a pod after its grace period.
const maxDeletionDelay = 10 * time.Second

// StuckTerminating describes a pod that is stuck in Terminating and keeps its workload from starting a replacement.
// This typically happens when a node is lost. It returns "" if there is no such pod.
func StuckTerminating(workload *unstructured.Unstructured, pods []corev1.Pod, now time.Time) string {
	if !waitsForPodDeletion(workload) {
		return ""
	}

	for i := range pods {
		// The deletion timestamp already includes the grace period.
		deadline := pods[i].DeletionTimestamp
		if deadline != nil && now.Sub(deadline.Time) >= maxDeletionDelay {
			return describeTerminatingPod(&pods[i])
		}
	}
	return ""
}

// waitsForPodDeletion reports whether a workload starts a new pod only after the old pod is removed.
func waitsForPodDeletion(workload *unstructured.Unstructured) bool {
	strategy := values.StringAt(workload.Object, "spec", "strategy", "type")
	return workload.GetKind() == "StatefulSet" || strategy == "Recreate"
}

// describeTerminatingPod names a stuck pod and says how to let its deletion finish.
func describeTerminatingPod(pod *corev1.Pod) string {
	cause := "pod " + pod.Name + " hangs in Terminating"
	if pod.Spec.NodeName != "" {
		cause += " on node " + pod.Spec.NodeName
	}

	if len(pod.Finalizers) > 0 {
		return cause + "; check the node, and the pod's finalizer " + pod.Finalizers[0]
	}
	return cause + "; bring the node back, or shut it down and then delete it"
}
