package readiness

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// MainContainerActivity reports whether the main container of a Job is running in one of its pods, and whether it
// has ever started. Sidecars are ignored, since a proxy can run while the container that does the work cannot
// start.
func MainContainerActivity(job *unstructured.Unstructured, pods []corev1.Pod) (running, started bool) {
	mainNames := mainContainerNames(job)

	for _, pod := range pods {
		for _, container := range pod.Status.ContainerStatuses {
			if !slices.Contains(mainNames, container.Name) {
				continue
			}

			if container.State.Running != nil {
				return true, true
			}
			// A container that waits for its next restart has run before.
			if container.State.Terminated != nil || container.RestartCount > 0 {
				started = true
			}
		}
	}

	return false, started
}
