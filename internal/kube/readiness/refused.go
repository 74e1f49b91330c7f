package readiness

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// maxRefusal is how much of a refusal is repeated, in characters. The API server lists every limit of a quota.
const maxRefusal = 200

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
func Refused(u *unstructured.Unstructured) string {
	conditions, _, err := unstructured.NestedSlice(u.Object, "status", "conditions")
	if err != nil {
		return ""
	}
	for _, entry := range conditions {
		if c, ok := entry.(map[string]any); ok && c["type"] == "ReplicaFailure" && c["status"] == "True" {
			message, _ := c["message"].(string)
			return refusal(message)
		}
	}
	return ""
}

// RefusedPods says why the pods of a StatefulSet or a Job cannot be created, from its events of the reason FailedCreate.
func RefusedPods(events []corev1.Event) string {
	var last *corev1.Event
	for i := range events {
		if last == nil || last.LastTimestamp.Before(&events[i].LastTimestamp) {
			last = &events[i]
		}
	}
	if last == nil {
		return ""
	}
	return refusal(last.Message)
}

// refusal leaves the name of the pod out, which is another one with each try.
func refusal(message string) string {
	if _, why, found := strings.Cut(message, " is forbidden: "); found {
		message = why
	}
	text := []rune(oneLine(message))
	if len(text) > maxRefusal {
		text = append(text[:maxRefusal], []rune("...")...)
	}
	return "cannot create pods: " + string(text)
}
