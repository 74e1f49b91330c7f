package release

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxSetUpMessage is how much of an event is repeated, in characters.
const maxSetUpMessage = 240

// setUpFailure says why the oldest of the pods that have a node and no container is stuck. Its status says only ContainerCreating
// while a volume does not attach or a Secret is missing; the cause is in its events.
func setUpFailure(ctx context.Context, c client.Reader, pods []corev1.Pod) string {
	pods = slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool { return !beingSetUp(&pod) })
	if len(pods) == 0 {
		return ""
	}
	pod := slices.MinFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	var events corev1.EventList
	about := client.MatchingFields{"involvedObject.uid": string(pod.UID)}
	if err := c.List(ctx, &events, client.InNamespace(pod.Namespace), about, client.Limit(maxEvents)); err != nil {
		return ""
	}
	failure := lastSetUpFailure(events.Items)
	if failure == nil {
		return ""
	}
	return fmt.Sprintf("pod %s is not set up: %s: %.*s", pod.Name, failure.Reason, maxSetUpMessage, strings.Join(strings.Fields(failure.Message), " "))
}

func beingSetUp(pod *corev1.Pod) bool {
	started := slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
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
