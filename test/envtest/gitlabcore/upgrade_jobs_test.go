package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// A failed migration runs again after an edit of the spec, but a suspension is no such edit.
var _ = Describe("The migration Job of an upgrade", func() {
	It("is not repeated by suspending and resuming, even if an earlier operator made it", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		job := gitlab.preMigrationJob(ctx)

		By("failing the Job, and removing the annotation that earlier operators did not write")
		gitlab.failJob(ctx, job.Name)
		mustPatch(ctx, &job, "metadata: {annotations: {operator.gitlab.com/upgrade-spec: null}}")

		By("suspending and resuming twice")
		for _, suspend := range []bool{true, false, true, false} {
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = suspend })
			gitlab.reconcile(ctx)
		}

		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionProgressing, v2alpha1.ReasonMigrationsFailed)
		Expect(gitlab.preMigrationJob(ctx).UID).To(Equal(job.UID))
	})

	// The proxy of a service mesh never exits, so Kubernetes would never complete the Job. Suspending it ends the pod.
	It("ends with its main container, and its sidecar is stopped", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		job := gitlab.preMigrationJob(ctx)

		By("ending the main container while a proxy still runs")
		pod := gitlab.newPod("meshed-", job.Spec.Template)
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "proxy", Image: "proxy"})
		mustCreate(ctx, pod)
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "migrations", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
			{Name: "proxy", State: containerRunning},
		}
		mustUpdateStatus(ctx, pod)

		By("going on to the rollout")
		core := gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
		Expect(gitlab.preMigrationJob(ctx).Spec.Suspend).To(HaveValue(BeTrue()), "the Job should be suspended")
	})
})

var _ = Describe("The backup before an upgrade", func() {
	It("is tried again at once after an eviction, and its archive is recorded", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Upgrade = &v2alpha1.Upgrade{
				SkipPreflight: true,
				Backup:        &v2alpha1.BackupBeforeUpgrade{Enabled: true},
			}
		})
		gitlab.reconcile(ctx)
		first := gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup)

		By("replacing an evicted Job")
		gitlab.evictPodOf(ctx, first)
		gitlab.failJob(ctx, first.Name)
		gitlab.reconcile(ctx)
		second := gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup)
		Expect(second.UID).NotTo(Equal(first.UID))

		By("reporting the archive, and what is missing from it")
		const archive = "s3://backups/1766_2026_12_26_19.3.0-ee_gitlab_backup.tar"
		const terminationMessage = "archive " + archive + "\nmissing artifacts 0\ncomplete main 0"
		gitlab.endJobWithExitCode(ctx, second, 0, terminationMessage)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.LastBackup.Archive).To(Equal(archive))
		Expect(core.Status.LastBackup.Missing).To(ConsistOf("artifacts"))
		Expect(core.Status.LastBackup.Version).To(Equal("10.3.0"))
		namesBoth := And(ContainSubstring(archive), ContainSubstring("artifacts"))
		gitlab.expectEvents(v2alpha1.EventBackupComplete, ConsistOf(namesBoth))

		By("keeping the archive's name in the version record")
		gitlab.reconcileUntilUpgraded(ctx)
		record := &corev1.ConfigMap{}
		gitlab.mustGet(ctx, record, versionRecord)
		Expect(record.Data).To(HaveKeyWithValue("backup", ContainSubstring(archive)))
	})
})

// Kubernetes gives these causes only in events. The newest event counts.
var _ = Describe("A preflight or backup whose pod cannot start", func() {
	It("reports the cause at once, and no longer when the cause is gone", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.requestUpgradeWithBackup(ctx)
		gitlab.reconcile(ctx)

		By("reporting a quota that refuses the pod of the preflight")
		preflight := gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight)
		const quotaExceeded = `Error creating: pods "a" is forbidden: exceeded quota: compute`
		gitlab.createEventOneSecondLater(ctx, &preflight, corev1.EventTypeWarning, "FailedCreate", quotaExceeded)
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("exceeded quota: compute"))
		Expect(message).NotTo(ContainSubstring("check the image"))
		gitlab.endJobWithExitCode(ctx, preflight, 0, "")
		gitlab.reconcile(ctx)

		By("reporting volumes that the pod of the backup cannot get")
		template := gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup).Spec.Template
		pod := gitlab.newPod("backup-", template)
		pod.Spec.NodeName = "node"
		mustCreate(ctx, pod)
		causes := map[string]string{
			"FailedAttachVolume": "Multi-Attach error",
			"FailedMount":        `secret "storage" not found`,
		}
		for reason, cause := range causes {
			gitlab.createEventOneSecondLater(ctx, pod, corev1.EventTypeWarning, reason, cause)
			message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
			Expect(message).To(ContainSubstring(cause))
		}

		By("waiting again once the pod makes progress")
		gitlab.createEventOneSecondLater(ctx, pod, corev1.EventTypeNormal, "Pulling", "Pulling image")
		core := gitlab.reconcile(ctx)
		message = expectTrue(core, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradeBackup))
		Expect(message).To(ContainSubstring("waits for its pod"))

		By("reporting a pod that has not started an hour later")
		gitlab.advanceClock(time.Hour)
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(message).To(ContainSubstring("has not started for 30 minutes"))
	})
})

// evictPodOf gives a Job a pod that a drain has ended.
func (i *instance) evictPodOf(ctx context.Context, job batchv1.Job) {
	GinkgoHelper()
	pod := i.newPod("evicted-", job.Spec.Template)
	mustCreate(ctx, pod)
	pod.Status = corev1.PodStatus{
		Phase:      corev1.PodFailed,
		Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}},
	}
	mustUpdateStatus(ctx, pod)
}
