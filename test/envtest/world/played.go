package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// RollOut plays the Deployment and StatefulSet controllers: the named workloads of a namespace, or all of them, are rolled
// out.
func RollOut(ctx context.Context, c client.Client, namespace string, names ...string) error {
	var deployments appsv1.DeploymentList
	if err := c.List(ctx, &deployments, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the Deployments to roll out: %w", err)
	}
	var sets appsv1.StatefulSetList
	if err := c.List(ctx, &sets, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the StatefulSets to roll out: %w", err)
	}
	var workloads []client.Object
	for _, d := range deployments.Items {
		n := ptr.Deref(d.Spec.Replicas, 1)
		d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: n, UpdatedReplicas: n, ReadyReplicas: n, AvailableReplicas: n}
		workloads = append(workloads, &d)
	}
	for _, s := range sets.Items {
		n := ptr.Deref(s.Spec.Replicas, 1)
		s.Status = appsv1.StatefulSetStatus{ObservedGeneration: s.Generation, Replicas: n, UpdatedReplicas: n, ReadyReplicas: n, AvailableReplicas: n, CurrentReplicas: n}
		workloads = append(workloads, &s)
	}
	for _, o := range workloads {
		if len(names) > 0 && !slices.Contains(names, o.GetName()) {
			continue
		}
		if err := c.Status().Update(ctx, o); err != nil {
			return fmt.Errorf("roll out %s: %w", o.GetName(), err)
		}
	}
	return nil
}

// RunPods ends the Jobs of a namespace and rolls its workloads out. Ready waits for both.
func RunPods(ctx context.Context, c client.Client, namespace string) error {
	return errors.Join(EndJobs(ctx, c, namespace), RollOut(ctx, c, namespace))
}

// EndJob plays the Job controller: a Job ends with the condition Complete or Failed.
func EndJob(ctx context.Context, c client.Client, key client.ObjectKey, how batchv1.JobConditionType) error {
	return EndJobAt(ctx, c, key, how, time.Now())
}

// EndJobs plays the Job controller and the garbage collector once: the Jobs of a namespace complete, and deleted ones go.
func EndJobs(ctx context.Context, c client.Client, namespace string) error {
	var jobs batchv1.JobList
	if err := c.List(ctx, &jobs, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the Jobs that end: %w", err)
	}
	for _, job := range jobs.Items {
		if !job.DeletionTimestamp.IsZero() {
			job.Finalizers = nil
			if err := client.IgnoreNotFound(c.Update(ctx, &job)); err != nil {
				return fmt.Errorf("remove the finalizers of Job %s: %w", job.Name, err)
			}
		} else if len(job.Status.Conditions) == 0 {
			if err := EndJob(ctx, c, client.ObjectKeyFromObject(&job), batchv1.JobComplete); err != nil {
				return err
			}
		}
	}
	return nil
}

// EndJobAt is EndJob at another time than now.
func EndJobAt(ctx context.Context, c client.Client, key client.ObjectKey, how batchv1.JobConditionType, at time.Time) error {
	job := &batchv1.Job{}
	if err := c.Get(ctx, key, job); err != nil {
		return fmt.Errorf("read the Job that ends: %w", err)
	}
	now, first := metav1.NewTime(at), batchv1.JobSuccessCriteriaMet
	job.Status.StartTime = &now
	if how == batchv1.JobComplete {
		job.Status.CompletionTime, job.Status.Succeeded = &now, 1
	} else {
		first, job.Status.Failed = batchv1.JobFailureTarget, 1
	}
	for _, t := range []batchv1.JobConditionType{first, how} {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{
			Type: t, Status: corev1.ConditionTrue, LastProbeTime: now, LastTransitionTime: now, Reason: "Ended", Message: "as the spec wants",
		})
	}
	if err := c.Status().Update(ctx, job); err != nil {
		return fmt.Errorf("end the Job: %w", err)
	}
	return nil
}
