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

// JudgeJob judges a live Job by its main container. The caller passes the result's Stop to
// PatchJobs, which ends the sidecars.
func (r Reader) JudgeJob(ctx context.Context, job *unstructured.Unstructured) readiness.JobResult {
	if state, _ := readiness.CheckJob(job); state == readiness.Complete {
		return readiness.JobResult{State: state}
	}
	return readiness.JudgeJob(job, r.Pods(ctx, job))
}

// JobPatch is a JSON merge patch that an observation has found necessary. A nil Patch stands for none.
type JobPatch struct {
	Job   *unstructured.Unstructured
	Patch []byte
}

// PatchJobs sends each patch once. A failure is only logged, since the next reconcile finds the same patch.
func (e *Engine) PatchJobs(ctx context.Context, patches []JobPatch) {
	for i, p := range patches {
		if p.Patch == nil || slices.ContainsFunc(patches[:i], func(sent JobPatch) bool {
			return sent.Job == p.Job && bytes.Equal(sent.Patch, p.Patch)
		}) {
			continue
		}
		c, err := e.ClientFor(p.Job.GetNamespace())
		if err == nil {
			err = c.Patch(
				ctx,
				p.Job.DeepCopy(),
				client.RawPatch(types.MergePatchType, p.Patch),
				client.FieldOwner(e.Manager),
			)
		}
		if client.IgnoreNotFound(err) != nil {
			logf.FromContext(ctx).Error(err, "cannot patch a Job, retrying later", "job", p.Job.GetName())
		}
	}
}

// DeleteJob deletes a live Job with its pods, unless another Job has taken its name.
func (e *Engine) DeleteJob(ctx context.Context, job *unstructured.Unstructured) error {
	c, err := e.ClientFor(job.GetNamespace())
	if err == nil {
		err = client.IgnoreNotFound(
			c.Delete(
				ctx,
				job.DeepCopy(),
				client.PropagationPolicy(metav1.DeletePropagationBackground),
				client.Preconditions{UID: new(job.GetUID())},
			),
		)
	}
	if err != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}
	return nil
}

// Pods returns the pods of a live workload, none where they cannot be read.
func (r Reader) Pods(ctx context.Context, workload *unstructured.Unstructured) []corev1.Pod {
	pods, _ := podsOf(ctx, r.Live, workload)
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
func (r Reader) JobActivity(ctx context.Context, job *unstructured.Unstructured) JobActivity {
	pods, known := podsOf(ctx, r.Live, job)
	if !known {
		return JobActivity{Working: true}
	}

	out := JobActivity{Cause: Cause(ctx, r.Live, job)}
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

// WhyJobFailed says why a Job failed for good.
func (r Reader) WhyJobFailed(ctx context.Context, live *unstructured.Unstructured) string {
	return health.WhyJobFailed(health.Object{Live: live, Pods: r.Pods(ctx, live), Cause: Cause(ctx, r.Live, live)})
}

// JobProgress says how far a running Job is, and whether it failed before and is being tried again.
func (r Reader) JobProgress(ctx context.Context, live *unstructured.Unstructured) (message string, retrying bool) {
	pods := r.Pods(ctx, live)
	if job := (health.Object{Live: live, Pods: pods}); job.MigrationsTimedOut() {
		return health.DescribeDeadline(job), true
	}

	message = readiness.JudgeJob(live, pods).Message
	if attempts := readiness.Attempts(live, pods); attempts != "" {
		return readiness.Explain(message, attempts), true
	}
	return readiness.Explain(message, Cause(ctx, r.Live, live)), false
}

// StopPatches returns the patches that end the sidecars of the judged Jobs.
func StopPatches(report health.Report) []JobPatch {
	patches := make([]JobPatch, len(report))
	for i, row := range report {
		patches[i] = JobPatch{Job: row.Live, Patch: row.Stop}
	}
	return patches
}
