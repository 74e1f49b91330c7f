package readiness

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// reasonDeadlineExceeded is the reason that Kubernetes gives to a Job or a pod that it stops for running too long.
const reasonDeadlineExceeded = "DeadlineExceeded"

// ExceededDeadline returns the activeDeadlineSeconds after which Kubernetes stopped a Job or its last pod.
// It returns zero if neither ran out of time.
func ExceededDeadline(job *unstructured.Unstructured, pods []corev1.Pod) (seconds int64) {
	// The deadline of the Job covers all attempts together.
	for _, condition := range values.MapsAt(job.Object, "status", "conditions") {
		if condition["reason"] == reasonDeadlineExceeded {
			return number(job, 0, "spec", "activeDeadlineSeconds")
		}
	}

	// The deadline in the pod template applies to each pod separately.
	pod := lastEndedPod(pods)
	if pod == nil || pod.Status.Reason != reasonDeadlineExceeded {
		return 0
	}

	// More time would not help a pod whose main container never started.
	if !hasStartedAny(pod, mainContainerNames(job)) {
		return 0
	}

	return number(job, 0, "spec", "template", "spec", "activeDeadlineSeconds")
}

// hasStartedAny reports whether one of the named containers is running, or ran before it was terminated.
func hasStartedAny(pod *corev1.Pod, containerNames []string) bool {
	for _, container := range pod.Status.ContainerStatuses {
		if !slices.Contains(containerNames, container.Name) {
			continue
		}

		exit := container.State.Terminated
		hasRun := exit != nil && !exit.StartedAt.IsZero()
		if hasRun || container.State.Running != nil {
			return true
		}
	}
	return false
}
