package readiness

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// diagnoseSetup explains why a scheduled pod starts no container, for example because a volume does not attach or a
// Secret is missing. The status of such a pod says only ContainerCreating, so the cause comes from its events.
// The active pods must be sorted newest first.
func (f PodFacts) diagnoseSetup(active []corev1.Pod) Diagnosis {
	pod := oldestPodInSetup(active)
	if pod == nil {
		return Diagnosis{}
	}

	failure := lastSetupFailure(f.eventsOf(pod))
	if failure == nil {
		return Diagnosis{}
	}
	return newPodDiagnosis(pod, failure.Reason, failure.Message)
}

func oldestPodInSetup(newestFirst []corev1.Pod) *corev1.Pod {
	for i := range slices.Backward(newestFirst) {
		if pod := &newestFirst[i]; isInSetup(pod) {
			return pod
		}
	}
	return nil
}

// isInSetup reports whether a pod has a node and is waiting for its first container to start.
func isInSetup(pod *corev1.Pod) bool {
	isPendingOnNode := pod.Status.Phase == corev1.PodPending && pod.Spec.NodeName != ""
	if !isPendingOnNode || pod.DeletionTimestamp != nil {
		return false
	}

	hasStarted := slices.ContainsFunc(containerStatuses(pod), func(container corev1.ContainerStatus) bool {
		return container.State.Running != nil || container.State.Terminated != nil
	})
	return !hasStarted
}

// lastSetupFailure returns the latest event about a failed volume or pod sandbox.
// It returns nil if there is no such event, or if other events show that the failure is resolved.
func lastSetupFailure(events []corev1.Event) *corev1.Event {
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(a, b corev1.Event) int { return lastSeen(&a).Compare(lastSeen(&b)) })

	var failure *corev1.Event
	for i := range events {
		event := &events[i]
		switch event.Reason {
		case "FailedAttachVolume", "FailedMount", "FailedMapVolume", "FailedCreatePodSandBox":
			failure = event
		case "SuccessfulAttachVolume":
			if failure != nil && failure.Reason == "FailedAttachVolume" {
				failure = nil
			}
		case "Pulling", "Pulled":
			// The kubelet pulls images only after the volumes and the sandbox are ready.
			return nil
		}
	}

	return failure
}

// lastSeen returns the time of an event. Clients of the events.k8s.io API set EventTime instead of LastTimestamp.
func lastSeen(event *corev1.Event) time.Time {
	if event.LastTimestamp.IsZero() {
		return event.EventTime.Time
	}
	return event.LastTimestamp.Time
}
