package release

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// JudgeJob returns the state of a Job according to its main container. Kubernetes waits for all
// containers, so a sidecar such as a mesh proxy can keep a finished Job running for ever. The caller
// ends such sidecars by passing the result's Stop patch to PatchJobs.
func (r Reader) JudgeJob(ctx context.Context, job *unstructured.Unstructured) readiness.JobResult {
	if state, _ := readiness.CheckJob(job); state == readiness.Complete {
		return readiness.JobResult{State: state}
	}
	return readiness.JudgeJob(job, r.Pods(ctx, job))
}

// Pods returns the pods of a live workload or Job. It returns no pods if they cannot be listed.
func (r Reader) Pods(ctx context.Context, workload *unstructured.Unstructured) []corev1.Pod {
	pods, _ := podsOf(ctx, r.Live, workload)
	return pods
}

// JobActivity describes the pods of an unfinished Job.
type JobActivity struct {
	// Working is true if the main container is running, or if the pods cannot be read.
	Working bool
	// NeverStarted is true if the main container has not run, and the Job has pods or cannot create them.
	NeverStarted bool
	// Cause explains why the Job makes no progress. It is empty if the cluster gives no reason.
	Cause string
	// Unscheduled is true if the scheduler has found no node for one of the pods.
	Unscheduled bool
	// ContainerStuck is true if Cause comes from the state of a container.
	ContainerStuck bool
}

// JobActivity inspects the pods of a Job, so that the caller can tell whether deleting the Job would
// interrupt its work.
func (r Reader) JobActivity(ctx context.Context, job *unstructured.Unstructured) JobActivity {
	pods, listed := podsOf(ctx, r.Live, job)
	if !listed {
		return JobActivity{Working: true}
	}

	cause := Cause(ctx, r.Live, job)
	working, started := readiness.MainContainerActivity(job, pods)
	triedToStart := len(pods) > 0 || cause != ""

	return JobActivity{
		Working:        working,
		NeverStarted:   triedToStart && !started,
		Cause:          cause,
		Unscheduled:    slices.ContainsFunc(pods, isUnscheduled),
		ContainerStuck: cause != "" && cause == containerCause(pods),
	}
}

func isUnscheduled(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse
	})
}

// containerCause diagnoses pods without their conditions, so that only a container can be the cause.
func containerCause(pods []corev1.Pod) string {
	pods = slices.Clone(pods)
	for i := range pods {
		pods[i].Status.Conditions = nil
	}
	return readiness.Cause(pods)
}

// WhyJobFailed explains the failure of a Job that will not be retried.
func (r Reader) WhyJobFailed(ctx context.Context, job *unstructured.Unstructured) string {
	return health.WhyJobFailed(health.Object{
		Live:  job,
		Pods:  r.Pods(ctx, job),
		Cause: Cause(ctx, r.Live, job),
	})
}

// JobProgress describes a running Job, and reports whether it is being retried after a failure.
func (r Reader) JobProgress(ctx context.Context, job *unstructured.Unstructured) (message string, retrying bool) {
	pods := r.Pods(ctx, job)
	jobWithPods := health.Object{Live: job, Pods: pods}
	if jobWithPods.MigrationsTimedOut() {
		return health.DescribeDeadline(jobWithPods), true
	}

	message = readiness.JudgeJob(job, pods).Message
	if attempts := readiness.Attempts(job, pods); attempts != "" {
		return readiness.Explain(message, attempts), true
	}

	return readiness.Explain(message, Cause(ctx, r.Live, job)), false
}

// JobPatch is a pending change to a Job. Code that may only read returns it for PatchJobs to send.
type JobPatch struct {
	Job *unstructured.Unstructured
	// Patch is a JSON merge patch, or nil if the Job needs no change.
	Patch []byte
}

func (p JobPatch) equals(other JobPatch) bool {
	return p.Job == other.Job && bytes.Equal(p.Patch, other.Patch)
}

// StopPatches returns the patches that stop the sidecars of the succeeded Jobs in a health report.
func StopPatches(report health.Report) []JobPatch {
	patches := make([]JobPatch, len(report))
	for i, row := range report {
		patches[i] = JobPatch{Job: row.Live, Patch: row.Stop}
	}
	return patches
}

// PatchJobs sends the patches, skipping duplicates. A failure is only logged, because the next reconcile
// computes the same patch again.
func (e *Engine) PatchJobs(ctx context.Context, patches []JobPatch) {
	for i, patch := range patches {
		if patch.Patch == nil || slices.ContainsFunc(patches[:i], patch.equals) {
			continue
		}

		tenant, err := e.ClientFor(patch.Job.GetNamespace())
		if err == nil {
			mergePatch := client.RawPatch(types.MergePatchType, patch.Patch)
			err = tenant.Patch(ctx, patch.Job.DeepCopy(), mergePatch, client.FieldOwner(e.Manager))
		}
		if client.IgnoreNotFound(err) != nil {
			logf.FromContext(ctx).Error(err, "cannot patch a Job, retrying later", "job", patch.Job.GetName())
		}
	}
}

// DeleteJob deletes a live Job and its pods. It fails if another Job has taken the name meanwhile.
func (e *Engine) DeleteJob(ctx context.Context, job *unstructured.Unstructured) error {
	tenant, err := e.ClientFor(job.GetNamespace())
	if err != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}

	withPods := client.PropagationPolicy(metav1.DeletePropagationBackground)
	sameUID := client.Preconditions{UID: new(job.GetUID())}
	if err := tenant.Delete(ctx, job.DeepCopy(), withPods, sameUID); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}

	return nil
}
