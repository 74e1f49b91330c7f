package release

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// JudgeJob judges a live Job by its main container, and stops the sidecars of one that has succeeded.
func (e *Engine) JudgeJob(ctx context.Context, job *unstructured.Unstructured) readiness.JobResult {
	if state, _ := readiness.CheckJob(job); state == readiness.Complete {
		return readiness.JobResult{State: state}
	}
	result := readiness.JudgeJob(job, e.Pods(ctx, job))
	e.PatchJob(ctx, job, result.Stop)
	return result
}

// PatchJob sends a JSON merge patch, if there is one. A failure is only logged, since the next pass finds the same to do.
func (e *Engine) PatchJob(ctx context.Context, job *unstructured.Unstructured, patch []byte) {
	if patch == nil {
		return
	}
	c, err := e.ClientFor(job.GetNamespace())
	if err == nil {
		err = c.Patch(ctx, job, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(e.Manager))
	}
	if client.IgnoreNotFound(err) != nil {
		logf.FromContext(ctx).Error(err, "cannot patch a Job, retrying later", "job", job.GetName())
	}
}

// Pods returns the pods of a live workload, none where they cannot be read.
func (e *Engine) Pods(ctx context.Context, workload *unstructured.Unstructured) []corev1.Pod {
	pods, _ := podsOf(ctx, e.Client, workload)
	return pods
}

// JobActivity is what the pods of an unfinished Job show.
type JobActivity struct {
	// Working says that its main container runs right now, or that the pods could not be read.
	Working bool
	// NeverStarted says that its pods are there, or cannot be created, and its main container has not run.
	NeverStarted bool
	// Cause is what holds it up, if the cluster says.
	Cause string
	// Unscheduled says that one of its pods has no node, and ContainerStuck that the cause is in a container.
	Unscheduled, ContainerStuck bool
}

// JobActivity tells whether a Job can be deleted without interrupting its work.
func (e *Engine) JobActivity(ctx context.Context, job *unstructured.Unstructured) JobActivity {
	pods, known := podsOf(ctx, e.Client, job)
	if !known {
		return JobActivity{Working: true}
	}
	out := JobActivity{Cause: Cause(ctx, e.Client, job)}
	working, started := readiness.Activity(job, pods)
	out.Working, out.NeverStarted = working, !started && (len(pods) > 0 || out.Cause != "")
	out.Unscheduled = slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse
		})
	})
	for i := range pods {
		pods[i].Status.Conditions = nil // Only the containers are left to give a cause.
	}
	out.ContainerStuck = out.Cause != "" && out.Cause == readiness.Cause(pods)
	return out
}
