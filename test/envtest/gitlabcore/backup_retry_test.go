package gitlabcore_test

import (
	"context"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// exitOutOfMemory is the exit code of a container that the kernel has killed.
const exitOutOfMemory = 137

// noBackupYet makes runUntilNextBackup stop at the first backup.
var noBackupYet batchv1.Job

// moreToolboxMemory also adds a hook, so that its apply takes several reconciles.
const moreToolboxMemory = `
gitlab: {toolbox: {resources: {limits: {memory: 7Gi}}}}
extraResources:
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: hook, annotations: {helm.sh/hook: pre-install}}
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: hook, image: 'hook:1'}]
`

// The backup before an upgrade is a Job with the toolbox of the old version: chart 10.3.0 runs GitLab 19.3.0. After a
// failure, an edit that changes that Job starts it again.
var _ = Describe("The retry of a failed backup", func() {
	It("runs the old version with the memory limit from the corrected values", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.requestUpgradeWithBackup(ctx)
		failed := gitlab.runUntilNextBackup(ctx, noBackupYet)
		gitlab.endJobWithExitCode(ctx, failed, exitOutOfMemory, "")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)

		gitlab.setValues(ctx, moreToolboxMemory)
		retry := gitlab.runUntilNextBackup(ctx, failed)
		Expect(memoryLimitOf(retry)).To(Equal("7Gi"))
		Expect(retry.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.3.0"))
	})

	// Values that are edited together with the version wait for the upgrade, and so do all later values.
	It("gets postponed values only after the user follows the advice", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.requestUpgradeWithBackup(ctx)
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		failed := gitlab.runUntilNextBackup(ctx, noBackupYet)
		gitlab.endJobWithExitCode(ctx, failed, exitOutOfMemory, "")

		By("still starting for other arguments, which are never postponed")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Upgrade.Backup.ExtraArgs = []string{"--skip", "lfs"}
		})
		failed = gitlab.runUntilNextBackup(ctx, failed)
		gitlab.endJobWithExitCode(ctx, failed, exitOutOfMemory, "")

		By("not starting for more memory, which is postponed with the other values")
		gitlab.setValues(ctx, moreToolboxMemory)
		gitlab.reconcile(ctx)
		gitlab.completeJobs(ctx)
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup).UID).To(Equal(failed.UID))

		By("following the advice to apply the values first")
		advice := regexp.MustCompile(`set spec.version to (\S+), revert any values .*, and then request the upgrade`)
		Expect(message).To(MatchRegexp(advice.String()))
		advisedVersion := advice.FindStringSubmatch(message)[1]
		gitlab.setVersion(ctx, advisedVersion)
		for range 2 { // The hook runs first, and then the workloads.
			gitlab.reconcileAndStartPods(ctx)
			gitlab.completeJobs(ctx)
		}
		core := gitlab.reconcile(ctx)
		expectReady(core)
		gitlab.requestUpgradeWithBackup(ctx)
		retry := gitlab.runUntilNextBackup(ctx, failed)
		Expect(memoryLimitOf(retry)).To(Equal("7Gi"))
	})

	It("waits for a person after one eviction for a full disk", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.requestUpgradeWithBackup(ctx)
		evicted := gitlab.runUntilNextBackup(ctx, noBackupYet)

		By("evicting the pod of the backup")
		pod := gitlab.newPod("backup-", evicted.Spec.Template)
		mustCreate(ctx, pod)
		gone := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}
		pod.Status = corev1.PodStatus{
			Phase:      corev1.PodFailed,
			Reason:     "Evicted",
			Message:    "The node was low on resource: ephemeral-storage. ",
			Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}},
			ContainerStatuses: []corev1.ContainerStatus{
				{Name: "toolbox", State: corev1.ContainerState{Terminated: gone}},
			},
		}
		mustUpdateStatus(ctx, pod)

		By("suspending the Job, and advising a volume")
		adviseVolume := And(ContainSubstring("gitlab.toolbox.persistence"), Not(ContainSubstring("kubectl logs")))
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(message).To(adviseVolume)
		Expect(gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup).Spec.Suspend).To(HaveValue(BeTrue()), "spec.suspend")

		By("remembering that a day later, without the pod")
		mustDelete(ctx, pod)
		gitlab.advanceClock(24 * time.Hour)
		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		gitlab.completeJob(ctx, gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight).Name)
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(message).To(adviseVolume)

		By("starting again once the toolbox has a volume")
		gitlab.setValues(ctx, "gitlab: {toolbox: {persistence: {enabled: true, storageClass: standard}}}")
		gitlab.runUntilNextBackup(ctx, evicted)
		var claims corev1.PersistentVolumeClaimList
		gitlab.mustList(ctx, &claims)
		Expect(claims.Items).To(ContainElement(HaveField("Name", ContainSubstring("toolbox"))))
	})
})

// requestUpgradeWithBackup asks for chart 10.4.1, with a backup before it.
func (i *instance) requestUpgradeWithBackup(ctx context.Context) {
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Spec.Version.Version = "10.4.1"
		core.Spec.Upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: true}
	})
}

// runUntilNextBackup plays the cluster until there is another backup Job. Each other Job takes two reconciles.
func (i *instance) runUntilNextBackup(ctx context.Context, last batchv1.Job) batchv1.Job {
	GinkgoHelper()

	const maxReconciles = 16
	for round := range maxReconciles {
		core := i.reconcile(ctx)
		isReady := apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady)
		Expect(isReady).To(BeFalse(), "the instance should not be Ready before its backup")

		for _, job := range i.allJobs(ctx) {
			isBackup := job.Labels[upgrade.LabelPreparation] == string(v2alpha1.UpgradeBackup)
			isDue := round%2 == 1 && len(job.Status.Conditions) == 0
			switch {
			case isBackup && job.UID != last.UID:
				return job
			case !isBackup && isDue:
				i.completeJob(ctx, job.Name)
			}
		}
		i.finishRollouts(ctx)
	}

	Fail("no backup starts")

	return batchv1.Job{}
}

// memoryLimitOf returns the memory limit of a Job's main container.
func memoryLimitOf(job batchv1.Job) string {
	return job.Spec.Template.Spec.Containers[0].Resources.Limits.Memory().String()
}
