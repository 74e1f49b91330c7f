package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// exitCheckFailed is the exit code of a preflight that has found a problem, which its termination message names.
const exitCheckFailed = 10

// A preflight is a Job with the new image that checks the servers before anything changes. The instance runs chart
// 10.3.0, and chart 10.x runs GitLab 19.x.
var _ = Describe("An upgrade that has not begun", func() {
	It("changes nothing while its image cannot be pulled, and can be canceled", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		before := gitlab.versionsAndGenerations(ctx)

		By("starting the preflight with the image of the next minor")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradePreflight))
		job := gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight)
		Expect(job.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.4.1"))

		By("failing to pull that image")
		gitlab.createJobPod(ctx, job, imagePullBackOff)
		gitlab.restartOperator()
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("ImagePullBackOff"))
		Expect(message).To(ContainSubstring("the changed values are postponed"))
		expectTrue(gitlab.read(ctx), v2alpha1.ConditionStalled, v2alpha1.ReasonPreflightFailed)
		Expect(gitlab.versionsAndGenerations(ctx)).To(Equal(before))

		By("canceling the upgrade by going back to the old version")
		gitlab.setVersion(ctx, "10.3.0")
		gitlab.setValues(ctx, "global: null")
		core = gitlab.reconcile(ctx)
		expectReady(core)
		Expect(core.Status.Upgrade).To(BeNil())
		Expect(core.Status.UpgradeHops).To(BeEmpty())
		gitlab.expectEvents(v2alpha1.EventUpgradeCanceled, HaveLen(1))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, job.Name)
		Expect(gitlab.versionsAndGenerations(ctx)).To(Equal(before))
	})

	It("reports what its preflight found, still repairs, and goes on by itself", func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")

		By("reporting a missing Secret")
		gitlab.deleteSecret(ctx, "redis")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		})
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("Secret redis does not exist"))

		By("reporting an old PostgreSQL but no other output, and repairing the running version")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)
		first := gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight)
		gitlab.discardEvents()
		const findingAndLeakedPassword = "postgresql-version main 16\nhunter2"
		gitlab.endJobWithExitCode(ctx, first, exitCheckFailed, findingAndLeakedPassword)
		mustDelete(ctx, gitlab.webservice(ctx))
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("PostgreSQL has version 16, and the new GitLab needs 17"))
		Expect(message).To(ContainSubstring("kubectl logs"))
		Expect(message).NotTo(ContainSubstring("hunter2"))
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("19.3.0"))

		By("being Ready meanwhile, without another render")
		gitlab.finishRollouts(ctx)
		renders := w.Renders.Load()
		core := gitlab.reconcile(ctx)
		expectReady(core)
		Expect(w.Renders.Load()).To(Equal(renders))

		By("repeating the preflight later, with no second event")
		const pastRetryDelay = 9 * time.Minute
		gitlab.advanceClock(pastRetryDelay)
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("PostgreSQL has version 16"))
		gitlab.expectEvents(v2alpha1.ReasonPreflightFailed, HaveLen(1))
		second := gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight)
		Expect(second.UID).NotTo(Equal(first.UID))

		By("remembering the failure after a restart of the operator")
		gitlab.restartOperator()
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(HaveSuffix("Job %s does so now", second.Name))
		gitlab.expectEvents(v2alpha1.ReasonPreflightFailed, BeEmpty())

		By("beginning after a preflight that passes, with a warning for what it left out")
		gitlab.endJobWithExitCode(ctx, second, 0, "redis-unchecked main 0")
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade.Step).To(Equal(v2alpha1.UpgradePreMigrations))
		preflightStep := core.Status.UpgradeHops[0].Steps[0]
		Expect(preflightStep.Warning).To(Equal("not checked: Redis"))
		gitlab.expectEvents(v2alpha1.EventPreflightIncomplete, HaveLen(1))
	})

	It("leaves a Helm release alone while its preflight fails", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithPreflight(ctx, "10.3.0")
		gitlab.recreateAsHelmRelease(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.createServerSecrets(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.AdoptHelmRelease = true
		})
		before := gitlab.webservice(ctx)

		By("failing the preflight")
		gitlab.reconcile(ctx)
		job := gitlab.preparationJob(ctx, v2alpha1.UpgradePreflight)
		gitlab.endJobWithExitCode(ctx, job, exitCheckFailed, "redis-login main 0")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonPreflightFailed)
		Expect(message).To(ContainSubstring("Redis refuses the login"))
		Expect(gitlab.webservice(ctx)).To(Equal(before))

		By("skipping the preflight")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.SkipPreflight = true })
		core := gitlab.reconcile(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})
})
