package readiness

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const reasonDeadlineExceeded = "DeadlineExceeded"

// ExceededDeadline returns the activeDeadlineSeconds at which a Job or its last pod was stopped, or zero. A pod whose
// main container never started does not count, because more time would not help it.
func ExceededDeadline(job *unstructured.Unstructured, pods []corev1.Pod) int64 {
	for _, condition := range values.MapsAt(job.Object, "status", "conditions") {
		if condition["reason"] == reasonDeadlineExceeded {
			return number(job, 0, "spec", "activeDeadlineSeconds")
		}
	}

	pod := lastEnded(pods)
	if pod == nil || pod.Status.Reason != reasonDeadlineExceeded {
		return 0
	}

	main := mainContainers(job)
	ran := slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
		exit := container.State.Terminated
		started := container.State.Running != nil || (exit != nil && !exit.StartedAt.IsZero())
		return started && slices.Contains(main, container.Name)
	})
	if !ran {
		return 0
	}

	return number(job, 0, "spec", "template", "spec", "activeDeadlineSeconds")
}
