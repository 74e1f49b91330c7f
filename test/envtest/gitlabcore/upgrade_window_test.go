package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// An upgrade takes one hop for each minor: here from chart 10.3.0 to 10.4.1, and then to 10.5.0.
var _ = Describe("An upgrade with a weekly maintenance window", func() {
	It("begins each hop only in a window, and after a fresh backup", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		const longerThanWindow = 3 * time.Hour
		opens := gitlab.now.UTC().Add(48 * time.Hour).Truncate(time.Hour)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.5.0"
			core.Spec.Upgrade.Window = &v2alpha1.MaintenanceWindow{
				Schedule: fmt.Sprintf("0 %d * * %d", opens.Hour(), opens.Weekday()),
				Duration: "2h",
			}
			core.Spec.Upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: true}
		})

		By("waiting for the window")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForWindow)
		pending := gitlab.read(ctx).Status.Upgrade
		Expect(pending).To(HaveField("Version", "10.4.1"))
		Expect(pending).To(HaveField("NextWindow.Time", BeTemporally("==", opens)))

		By("applying a later change of the values at once")
		gitlab.setValues(ctx, "global: {extraEnv: {URGENT: x}}")
		gitlab.reconcile(ctx)
		Expect(gitlab.webserviceEnv(ctx)).To(ContainElement(HaveField("Name", "URGENT")))
		gitlab.finishJobsAndRollouts(ctx)
		before := gitlab.versionsAndGenerations(ctx)

		By("running the preflight in the window, and then a backup with the old version")
		gitlab.now = opens
		core := gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade.NextWindow).To(BeNil())
		gitlab.completeJobs(ctx) // The preflight.
		gitlab.reconcile(ctx)
		backup := gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup)
		Expect(backup.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.3.0"))

		By("reporting a failed backup, and repeating it once its Job is deleted")
		gitlab.endJobWithExitCode(ctx, backup, 2, "")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonBackupFailed)
		Expect(message).To(ContainSubstring("exit code 2"))
		Expect(message).To(ContainSubstring("kubectl logs"))
		mustDelete(ctx, &backup, client.PropagationPolicy(metav1.DeletePropagationBackground))
		gitlab.reconcile(ctx)

		By("not beginning after a backup that outlasted the window")
		gitlab.now = opens.Add(longerThanWindow)
		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradeBackup))
		gitlab.completeJobs(ctx)
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForWindow)
		Expect(message).To(ContainSubstring("closed before the backup ended"))

		By("making a new backup in the next window, a week later")
		backup = gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup)
		gitlab.now = opens.AddDate(0, 0, 7)
		gitlab.reconcile(ctx)
		gitlab.completeJobs(ctx) // The preflight.
		gitlab.reconcile(ctx)
		Expect(gitlab.preparationJob(ctx, v2alpha1.UpgradeBackup).UID).NotTo(Equal(backup.UID))
		Expect(gitlab.versionsAndGenerations(ctx)).To(Equal(before))

		By("beginning after that backup")
		gitlab.completeJobs(ctx)
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade.Step).To(Equal(v2alpha1.UpgradePreMigrations))

		By("finishing that hop outside the window")
		gitlab.advanceClock(longerThanWindow)
		gitlab.reconcileUntilStep(ctx, v2alpha1.UpgradeWindow)
		core = gitlab.read(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"), "the chart that was begun last")

		By("waiting for the next window with the second hop")
		Expect(core.Status.Upgrade.Version).To(Equal("10.5.0"))
		Expect(core.Status.Upgrade.Hop).To(BeEquivalentTo(2))
		Expect(core.Status.Upgrade.Hops).To(BeEquivalentTo(2))

		hops := core.Status.UpgradeHops
		Expect(hops).To(HaveLen(2))
		Expect(hops[0].Steps).To(HaveLen(8), "every step from Window to BatchedMigrations")
		Expect(hops[0].Steps).To(HaveEach(HaveField("FinishedAt", Not(BeNil()))))
		Expect(hops[1].Steps).To(HaveLen(1), "only the step Window")

		hasEnded := HaveField("Status.Conditions", Not(BeEmpty()))
		Expect(gitlab.allJobs(ctx)).To(HaveEach(hasEnded), "the migrations should not run again")
	})
})
