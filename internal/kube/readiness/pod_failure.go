package readiness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

const (
	reasonEvicted = "Evicted"

	// maxEvictionAge is how long an eviction explains a missing pod.
	maxEvictionAge = 10 * time.Minute
	// maxQuotedLength is how much of a message from Kubernetes is repeated, in characters.
	maxQuotedLength = 400
)

// diagnoseLostNode detects a pod whose node has stopped reporting, without needing permission to read nodes.
// Kubernetes sets Ready to False on such a pod, but leaves ContainersReady as the kubelet last wrote it.
func diagnoseLostNode(pod *corev1.Pod) Diagnosis {
	ready := podCondition(pod, corev1.PodReady)
	containersReady := podCondition(pod, corev1.ContainersReady).Status == corev1.ConditionTrue
	if !containersReady || ready.Status != corev1.ConditionFalse {
		return Diagnosis{}
	}

	// A readiness gate causes the same combination of conditions on a healthy node.
	if ready.Reason == "ReadinessGatesNotReady" {
		return Diagnosis{}
	}

	return Diagnosis{
		Cause:    fmt.Sprintf("NodeNotReady: node %s has stopped reporting on pod %s", pod.Spec.NodeName, pod.Name),
		Pod:      pod.Name,
		LostNode: pod.Spec.NodeName,
	}
}

// diagnoseScheduling reports a pod that has not been scheduled, with the scheduler's explanation.
func diagnoseScheduling(pod *corev1.Pod) Diagnosis {
	scheduled := podCondition(pod, corev1.PodScheduled)
	if scheduled.Status != corev1.ConditionFalse {
		return Diagnosis{}
	}
	return newPodDiagnosis(pod, cmp.Or(scheduled.Reason, corev1.PodReasonUnschedulable), scheduled.Message)
}

// diagnoseEviction reports the pod that was evicted last, until its replacement has become ready.
// The active pods are the pods that have not ended. Pods of Jobs are left to diagnoseFailedJobPod.
func (f PodFacts) diagnoseEviction(active []corev1.Pod) Diagnosis {
	pod := lastEndedPod(f.Pods)
	if pod == nil || runsToCompletion(pod) || f.Now.Sub(endTime(pod)) > maxEvictionAge {
		return Diagnosis{}
	}

	// The evicted pod had a successor, which a later rollout is stopping.
	if len(active) == 0 && slices.ContainsFunc(f.Pods, isTerminating) {
		return Diagnosis{}
	}
	if len(active) > 0 && !hasStartingReplacement(pod, active) {
		return Diagnosis{}
	}
	return f.diagnoseStoppedPod(pod)
}

// hasStartingReplacement reports whether an active pod has the template of an ended pod and has not been ready yet.
func hasStartingReplacement(ended *corev1.Pod, active []corev1.Pod) bool {
	const templateHashLabel = appsv1.DefaultDeploymentUniqueLabelKey

	return slices.ContainsFunc(active, func(pod corev1.Pod) bool {
		sameTemplate := pod.Labels[templateHashLabel] == ended.Labels[templateHashLabel]
		return sameTemplate && !PodReady(&pod) && !wasReady(&pod)
	})
}

// diagnoseStoppedPod explains why Kubernetes stopped a pod, from its status or else from its events.
func (f PodFacts) diagnoseStoppedPod(pod *corev1.Pod) Diagnosis {
	if pod.Status.Reason != "" {
		return newPodDiagnosis(pod, pod.Status.Reason, pod.Status.Message)
	}
	if disruption := podCondition(pod, corev1.DisruptionTarget); disruption.Status == corev1.ConditionTrue {
		return newPodDiagnosis(pod, reasonEvicted, disruption.Message)
	}

	// An evicted pod that stops cleanly has the phase Succeeded and no reason.
	for _, event := range f.eventsOf(pod) {
		if event.Reason == reasonEvicted {
			return newPodDiagnosis(pod, reasonEvicted, event.Message)
		}
	}

	return Diagnosis{}
}

// diagnoseFailedJobPod explains how the last pod of a Job failed.
func (f PodFacts) diagnoseFailedJobPod(active []corev1.Pod) Diagnosis {
	pod := lastEndedPod(f.Pods)
	if pod == nil || !runsToCompletion(pod) || pod.Status.Phase != corev1.PodFailed {
		return Diagnosis{}
	}

	switch {
	case (isDisrupted(pod) || endedByReboot(pod)) && len(active) > 0:
		// A pod that ended in a drain or a reboot of its node no longer matters once it has a replacement.
		return Diagnosis{}
	case isDisrupted(pod) || pod.Status.Reason != "":
		return f.diagnoseStoppedPod(pod)
	}
	return f.diagnoseContainers(pod)
}

// endedByReboot reports whether a container of the pod was running when its node went down.
func endedByReboot(pod *corev1.Pod) bool {
	return slices.ContainsFunc(containerStatuses(pod), func(container corev1.ContainerStatus) bool {
		return container.State.Terminated != nil && container.State.Terminated.Reason == reasonAfterReboot
	})
}

// PodEvicted reports whether a pod was evicted or preempted. The logs of such a pod are gone.
func PodEvicted(pod *corev1.Pod) bool {
	return pod.Status.Reason == reasonEvicted || isDisrupted(pod)
}

// isDisrupted reports whether Kubernetes has marked a pod for termination, as in a node drain or a preemption.
func isDisrupted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(condition corev1.PodCondition) bool {
		return condition.Type == corev1.DisruptionTarget && condition.Status == corev1.ConditionTrue
	})
}

func newPodDiagnosis(pod *corev1.Pod, reason, message string) Diagnosis {
	return Diagnosis{Cause: formatCause(reason, message, "pod "+pod.Name), Pod: pod.Name}
}

// formatCause builds a text such as "Evicted: The node was low on resource: memory (pod p)".
// The subject comes last, because pod names are long and the text may be truncated.
func formatCause(reason, message, subject string) string {
	message = strings.TrimSuffix(oneLine(message), ".")
	if message == "" {
		return reason + ": " + subject
	}
	return fmt.Sprintf("%s: %.*s (%s)", reason, maxQuotedLength, message, subject)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
