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

	// recentEviction is how long an eviction explains a missing pod.
	recentEviction = 10 * time.Minute
	// maxQuoted is how much of a message from Kubernetes is repeated, in characters.
	maxQuoted = 400
)

// lostNode needs no right to read nodes. When a node stops reporting, Kubernetes sets the condition Ready of its pods
// to False, and leaves the rest of their status as the kubelet last wrote it.
func lostNode(pod *corev1.Pod) Diagnosis {
	ready := podCondition(pod, corev1.PodReady)
	containersReady := podCondition(pod, corev1.ContainersReady).Status == corev1.ConditionTrue
	if !containersReady || ready.Status != corev1.ConditionFalse {
		return Diagnosis{}
	}
	if ready.Reason == "ReadinessGatesNotReady" {
		return Diagnosis{}
	}

	return Diagnosis{
		Cause:    fmt.Sprintf("NodeNotReady: node %s has stopped reporting on pod %s", pod.Spec.NodeName, pod.Name),
		Pod:      pod.Name,
		LostNode: pod.Spec.NodeName,
	}
}

func unscheduled(pod *corev1.Pod) Diagnosis {
	scheduled := podCondition(pod, corev1.PodScheduled)
	if scheduled.Status != corev1.ConditionFalse {
		return Diagnosis{}
	}
	return podFailure(pod, cmp.Or(scheduled.Reason, corev1.PodReasonUnschedulable), scheduled.Message)
}

// latestEviction names the pod that the kubelet has stopped last, until the successor of that pod is ready.
func (f PodFacts) latestEviction(active []corev1.Pod) Diagnosis {
	pod := lastEnded(f.Pods)
	if pod == nil || runsToCompletion(pod) || f.Now.Sub(endTime(pod)) > recentEviction {
		return Diagnosis{}
	}

	successorStarts := slices.ContainsFunc(active, func(other corev1.Pod) bool {
		const templateHash = appsv1.DefaultDeploymentUniqueLabelKey
		sameTemplate := other.Labels[templateHash] == pod.Labels[templateHash]
		return sameTemplate && !PodReady(&other) && !wasReady(&other)
	})
	if len(active) > 0 && !successorStarts {
		return Diagnosis{}
	}

	return f.stoppedByKubelet(pod)
}

func (f PodFacts) stoppedByKubelet(pod *corev1.Pod) Diagnosis {
	if pod.Status.Reason != "" {
		return podFailure(pod, pod.Status.Reason, pod.Status.Message)
	}
	if disruption := podCondition(pod, corev1.DisruptionTarget); disruption.Status == corev1.ConditionTrue {
		return podFailure(pod, reasonEvicted, disruption.Message)
	}

	// An evicted pod that stops cleanly has the phase Succeeded and no reason.
	for _, event := range f.eventsOf(pod) {
		if event.Reason == reasonEvicted {
			return podFailure(pod, reasonEvicted, event.Message)
		}
	}

	return Diagnosis{}
}

// failedAttempt says how the last pod of a Job failed. A drained pod is no failure once its successor exists.
func (f PodFacts) failedAttempt(active []corev1.Pod) Diagnosis {
	pod := lastEnded(f.Pods)
	if pod == nil || !runsToCompletion(pod) || pod.Status.Phase != corev1.PodFailed {
		return Diagnosis{}
	}

	switch {
	case disrupted(pod) && len(active) > 0:
		return Diagnosis{}
	case disrupted(pod) || pod.Status.Reason != "":
		return f.stoppedByKubelet(pod)
	}
	return f.failingContainer(pod)
}

// PodEvicted reports whether a pod was evicted or preempted. The logs of such a pod are gone.
func PodEvicted(pod *corev1.Pod) bool {
	return pod.Status.Reason == reasonEvicted || disrupted(pod)
}

func podFailure(pod *corev1.Pod, reason, message string) Diagnosis {
	return Diagnosis{Cause: quote(reason, message, "pod "+pod.Name), Pod: pod.Name}
}

// quote repeats a reason and a message of Kubernetes. The long names of the subject come last.
func quote(reason, message, subject string) string {
	message = strings.TrimSuffix(oneLine(message), ".")
	if message == "" {
		return reason + ": " + subject
	}
	return fmt.Sprintf("%s: %.*s (%s)", reason, maxQuoted, message, subject)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
