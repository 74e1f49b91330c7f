package readiness

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// deletionSlack is how long a kubelet may take to remove a pod after its grace period.
const deletionSlack = 10 * time.Second

// StuckTerminating names a pod that is past its deletion time, if the workload waits for it before
// it starts the next pod.
func StuckTerminating(workload *unstructured.Unstructured, pods []corev1.Pod, now time.Time) string {
	strategy, _, _ := unstructured.NestedString(workload.Object, "spec", "strategy", "type")
	if workload.GetKind() != "StatefulSet" && strategy != "Recreate" {
		return ""
	}

	for _, pod := range pods {
		if pod.DeletionTimestamp == nil || now.Sub(pod.DeletionTimestamp.Time) < deletionSlack {
			continue
		}
		cause := "pod " + pod.Name + " hangs in Terminating"
		if pod.Spec.NodeName != "" {
			cause += " on node " + pod.Spec.NodeName
		}
		if len(pod.Finalizers) > 0 {
			return cause + "; check the node, and the pod's finalizer " + pod.Finalizers[0]
		}
		return cause + "; bring the node back, or shut it down and then delete it"
	}

	return ""
}
