package readiness

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// TooFewPods reports whether a workload has fewer pods than it should have, so that something may keep them from being created.
func TooFewPods(u *unstructured.Unstructured, pods int) bool {
	field := "replicas"
	if u.GetKind() == "Job" {
		field = "parallelism"
	}
	return int64(pods) < number(u, 1, "spec", field)
}

// Refused says why the pods of a Deployment cannot be created, as its condition ReplicaFailure has it: a quota, a missing
// ServiceAccount, an admission webhook. It is empty when they can be. Other workloads say so in events; see RefusedPods.
func Refused(u *unstructured.Unstructured) Diagnosis {
	conditions, _, err := unstructured.NestedSlice(u.Object, "status", "conditions")
	if err != nil {
		return Diagnosis{}
	}
	for _, entry := range conditions {
		if c, ok := entry.(map[string]any); ok && c["type"] == "ReplicaFailure" && c["status"] == "True" {
			message, _ := c["message"].(string)
			return diagnoseRefusal(message)
		}
	}
	return Diagnosis{}
}

// RefusedPods says why the pods of a StatefulSet or a Job cannot be created, from its events of the reason FailedCreate.
func RefusedPods(events []corev1.Event) Diagnosis {
	last := latestEvent(events)
	if last == nil {
		return Diagnosis{}
	}
	return diagnoseRefusal(last.Message)
}
