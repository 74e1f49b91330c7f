package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// The test API server has no Job controller and no kubelet. The helpers in this file stand in for them.

// completeJob lets a Job succeed.
func (i *instance) completeJob(ctx context.Context, name string) {
	GinkgoHelper()
	i.ends(ctx, name, batchv1.JobComplete)
}

// failJob lets a Job fail.
func (i *instance) failJob(ctx context.Context, name string) {
	GinkgoHelper()
	i.ends(ctx, name, batchv1.JobFailed)
}

// completeJobs lets every running Job succeed.
func (i *instance) completeJobs(ctx context.Context) {
	GinkgoHelper()
	i.ended(ctx, nil)
}

// newPod returns a pod of a template. The caller creates it.
func (i *instance) newPod(namePrefix string, template corev1.PodTemplateSpec) *corev1.Pod {
	return &corev1.Pod{
		Namespace: i.namespace, GenerateName: namePrefix, Labels: template.Labels,
		Spec: template.Spec,
	}
}

// upgradeMigrationJobs returns the migration Jobs of an upgrade.
func (i *instance) upgradeMigrationJobs(ctx context.Context) []batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	i.mustList(ctx, &jobs, client.HasLabels{upgrade.LabelStep})
	return jobs.Items
}

// createEventOneSecondLater records an event about an object, one second after the last.
func (i *instance) createEventOneSecondLater(
	ctx context.Context,
	about client.Object,
	eventType, reason, message string,
) {
	GinkgoHelper()
	i.advanceClock(time.Second)
	mustCreate(ctx, &corev1.Event{
		Namespace: i.namespace, GenerateName: "event-",
		InvolvedObject: corev1.ObjectReference{Namespace: i.namespace, Name: about.GetName(), UID: about.GetUID()},
		Type:           eventType,
		Reason:         reason,
		Message:        message,
		LastTimestamp:  metav1.NewTime(i.now),
	})
}

// allJobs returns the Jobs of the namespace.
func (i *instance) allJobs(ctx context.Context) []batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	i.mustList(ctx, &jobs)
	return jobs.Items
}

// createJobPod gives a Job a pod whose main container is in a state.
func (i *instance) createJobPod(ctx context.Context, job batchv1.Job, state corev1.ContainerState) {
	GinkgoHelper()
	pod := i.newPod("migrations-", job.Spec.Template)
	mustCreate(ctx, pod)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: state}}
	mustUpdateStatus(ctx, pod)
}

// States for createJobPod.
var (
	containerRunning  = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	containerCreating = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}
	imagePullBackOff  = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}
)

// preparationJob returns the one Job of the step Preflight or Backup.
func (i *instance) preparationJob(ctx context.Context, step v2alpha1.UpgradeStep) batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	i.mustList(ctx, &jobs, client.MatchingLabels{upgrade.LabelPreparation: string(step)})
	Expect(jobs.Items).To(HaveLen(1))
	return jobs.Items[0]
}

// endJobWithExitCode ends a Job and its pod with an exit code and a termination message.
func (i *instance) endJobWithExitCode(ctx context.Context, job batchv1.Job, code int32, report string) {
	GinkgoHelper()
	terminated := &corev1.ContainerStateTerminated{ExitCode: code, Message: report}
	i.createJobPod(ctx, job, corev1.ContainerState{Terminated: terminated})

	if code == 0 {
		i.completeJob(ctx, job.Name)
	} else {
		i.failJob(ctx, job.Name)
	}
}

// preMigrationJob expects the upgrade to have only the Job of its step PreMigrations, and returns it.
func (i *instance) preMigrationJob(ctx context.Context) batchv1.Job {
	GinkgoHelper()
	return i.job(ctx)
}
