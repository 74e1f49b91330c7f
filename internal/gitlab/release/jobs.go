package release

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Pods returns the pods of a live workload, none where they cannot be read.
func (e *Engine) Pods(ctx context.Context, workload *unstructured.Unstructured) []corev1.Pod {
	pods, _ := podsOf(ctx, e.Client, workload)
	return pods
}

// JobActivity is what the pods of an unfinished Job show.
type JobActivity struct {
	// Working says that a container runs right now, or that the pods could not be read.
	Working bool
	// NeverStarted says that its pods are there, or cannot be created, and no container of them has run but init containers.
	NeverStarted bool
	// Cause is what holds it up, if the cluster says.
	Cause string
}

// JobActivity tells whether a Job can be deleted without interrupting its work.
func (e *Engine) JobActivity(ctx context.Context, job *unstructured.Unstructured) JobActivity {
	pods, known := podsOf(ctx, e.Client, job)
	if !known {
		return JobActivity{Working: true}
	}
	out := JobActivity{Cause: Cause(ctx, e.Client, job)}
	out.NeverStarted = len(pods) > 0 || out.Cause != ""
	for _, pod := range pods {
		for _, s := range pod.Status.ContainerStatuses {
			out.Working = out.Working || s.State.Running != nil
			if s.State.Running != nil || s.State.Terminated != nil || s.RestartCount > 0 {
				out.NeverStarted = false
			}
		}
	}
	return out
}
