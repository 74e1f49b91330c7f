package readiness

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// setUpFailure says why the oldest of the pods that have a node and no container is stuck. Its status says only
// ContainerCreating while a volume does not attach or a Secret is missing; the cause is in its events.
func (f PodFacts) setUpFailure(active []corev1.Pod) Diagnosis {
	pods := slices.DeleteFunc(slices.Clone(active), func(pod corev1.Pod) bool { return !beingSetUp(&pod) })
	if len(pods) == 0 {
		return Diagnosis{}
	}

	oldest := &pods[len(pods)-1]
	failure := lastSetUpFailure(f.eventsOf(oldest))
	if failure == nil {
		return Diagnosis{}
	}
	return podFailure(oldest, failure.Reason, failure.Message)
}

func beingSetUp(pod *corev1.Pod) bool {
	started := slices.ContainsFunc(containerStatuses(pod), func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil || s.State.Terminated != nil
	})
	return pod.Status.Phase == corev1.PodPending && pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil && !started
}

// lastSetUpFailure returns the latest event about a volume or a sandbox that still holds, nil for none.
func lastSetUpFailure(events []corev1.Event) *corev1.Event {
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(a, b corev1.Event) int { return lastSeen(&a).Compare(lastSeen(&b)) })
	var failure *corev1.Event
	for i := range events {
		switch event := &events[i]; event.Reason {
		case "Pulling", "Pulled": // The kubelet gets to the images only after the volumes and the sandbox.
			return nil
		case "SuccessfulAttachVolume":
			if failure != nil && failure.Reason == "FailedAttachVolume" {
				failure = nil
			}
		case "FailedAttachVolume", "FailedMount", "FailedMapVolume", "FailedCreatePodSandBox":
			failure = event
		}
	}

	return failure
}

func lastSeen(event *corev1.Event) time.Time {
	if event.LastTimestamp.IsZero() {
		return event.EventTime.Time
	}
	return event.LastTimestamp.Time
}
