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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// moreToolboxMemory also adds a hook, so that its apply takes several reconciles.
const moreToolboxMemory = `{"gitlab":{"toolbox":{"resources":{"limits":{"memory":"7Gi"}}}},"extraResources":[{
	"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"hook","annotations":{"helm.sh/hook":"pre-install"}},
	"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"hook","image":"hook:1"}]}}}}]}`

func (i *instance) asksWithBackup(ctx context.Context) {
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Spec.Version.Version = "10.4.1"
		core.Spec.Upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: true}
	})
}

// nextBackup plays the cluster until there is another backup Job. Each other Job takes two reconciles.
func (i *instance) nextBackup(ctx context.Context, last batchv1.Job) batchv1.Job {
	GinkgoHelper()

	for round := range 16 {
		Expect(apimeta.IsStatusConditionTrue(i.pass(ctx).Status.Conditions, v2alpha1.ConditionReady)).To(BeFalse())

		var jobs batchv1.JobList
		Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace))).To(Succeed())
		for _, job := range jobs.Items {
			isBackup := job.Labels[upgrade.LabelPreparation] == string(v2alpha1.UpgradeBackup)
			switch {
			case isBackup && job.UID != last.UID:
				return job
			case !isBackup && round%2 == 1 && len(job.Status.Conditions) == 0:
				i.ends(ctx, job.Name, batchv1.JobComplete)
			}
		}
		i.rolledOut(ctx)
	}

	Fail("no backup starts")

	return batchv1.Job{}
}

func memoryLimitOf(job batchv1.Job) string {
	return job.Spec.Template.Spec.Containers[0].Resources.Limits.Memory().String()
}

var _ = Describe("The retry of a failed backup", func() {
	It("has the fix from the values", func(ctx context.Context) {
		i := prepared(ctx)
		i.asksWithBackup(ctx)
		failed := i.nextBackup(ctx, batchv1.Job{})
		i.exits(ctx, failed, 137, "")
		i.blocked(ctx, v2alpha1.ReasonBackupFailed)

		i.setValues(ctx, moreToolboxMemory)
		retry := i.nextBackup(ctx, failed)
		Expect(memoryLimitOf(retry)).To(Equal("7Gi"))
		Expect(retry.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.3.0"))
	})

	It("is not started by postponed values, and has them after the advice", Label("slow"), func(ctx context.Context) {
		i := prepared(ctx)
		i.asksWithBackup(ctx)
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		failed := i.nextBackup(ctx, batchv1.Job{})
		i.exits(ctx, failed, 137, "")

		By("still starting for other arguments, which are never postponed")
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.Backup.ExtraArgs = []string{"--skip", "lfs"} })
		failed = i.nextBackup(ctx, failed)
		i.exits(ctx, failed, 137, "")

		i.setValues(ctx, moreToolboxMemory)
		i.pass(ctx)
		i.ended(ctx, nil)
		message := i.blocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(i.preparation(ctx, v2alpha1.UpgradeBackup).UID).To(Equal(failed.UID))

		advice := regexp.MustCompile(`set spec.version to (\S+), wait for Ready, and then request the upgrade again`)
		Expect(message).To(MatchRegexp(advice.String()))
		i.asks(ctx, advice.FindStringSubmatch(message)[1])
		for range 2 {
			i.pass(ctx)
			i.started(ctx)
			i.ended(ctx, nil)
		}
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		i.asksWithBackup(ctx)
		Expect(memoryLimitOf(i.nextBackup(ctx, failed))).To(Equal("7Gi"))
	})

	It("waits for a person after one eviction for a full disk", func(ctx context.Context) {
		i := prepared(ctx)
		i.asksWithBackup(ctx)
		evicted := i.nextBackup(ctx, batchv1.Job{})

		template := evicted.Spec.Template
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "backup", Labels: template.Labels},
			Spec:       template.Spec,
		}
		Expect(w.Live.Create(ctx, pod)).To(Succeed())
		gone := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}
		pod.Status = corev1.PodStatus{
			Phase: corev1.PodFailed, Reason: "Evicted", Message: "The node was low on resource: ephemeral-storage. ",
			Conditions:        []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}},
			ContainerStatuses: []corev1.ContainerStatus{{Name: "toolbox", State: corev1.ContainerState{Terminated: gone}}},
		}
		Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())

		advises := And(ContainSubstring("gitlab.toolbox.persistence"), Not(ContainSubstring("kubectl logs")))
		Expect(i.blocked(ctx, v2alpha1.ReasonBackupFailed)).To(advises)
		Expect(i.preparation(ctx, v2alpha1.UpgradeBackup).Spec.Suspend).To(HaveValue(BeTrue()))

		By("remembering that a day later, without the pod")
		Expect(w.Live.Delete(ctx, pod)).To(Succeed())
		i.now = i.now.Add(24 * time.Hour)
		i.restart()
		i.pass(ctx)
		i.ends(ctx, i.preparation(ctx, v2alpha1.UpgradePreflight).Name, batchv1.JobComplete)
		Expect(i.blocked(ctx, v2alpha1.ReasonBackupFailed)).To(advises)

		i.setValues(ctx, `{"gitlab":{"toolbox":{"persistence":{"enabled":true,"storageClass":"standard"}}}}`)
		i.nextBackup(ctx, evicted)
		var claims corev1.PersistentVolumeClaimList
		Expect(w.Live.List(ctx, &claims, client.InNamespace(i.namespace))).To(Succeed())
		Expect(claims.Items).To(ContainElement(HaveField("Name", ContainSubstring("toolbox"))))
	})
})
