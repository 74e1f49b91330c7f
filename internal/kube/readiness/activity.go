package readiness

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Activity reports whether the main container of a Job runs in one of its pods, and whether it ever
// has. A sidecar that runs beside a main container that cannot start is neither.
func Activity(job *unstructured.Unstructured, pods []corev1.Pod) (working, started bool) {
	main := mainContainers(job)
	for _, pod := range pods {
		for _, s := range pod.Status.ContainerStatuses {
			if slices.Contains(main, s.Name) {
				working = working || s.State.Running != nil
				started = started || s.State.Running != nil || s.State.Terminated != nil || s.RestartCount > 0
			}
		}
	}
	return working, started
}
