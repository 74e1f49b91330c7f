package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// A patch waits for the upgrade under way, unless that has failed or the user insists. In the status, RanVersion is the
// chart that was begun last, and Version the one that was completed last.
var _ = Describe("The patch 10.4.1, requested during an upgrade to 10.4.0,", func() {
	var gitlab *instance

	BeforeEach(func(ctx context.Context) {
		By("upgrading as far as the batched migrations")
		gitlab = runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.0")
		gitlab.reconcileUntilStep(ctx, v2alpha1.UpgradeBatchedMigrations)
		gitlab.reconcile(ctx)

		By("asking for the patch, which needs approval")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Upgrade.RequireApproval = true
		})
		core := gitlab.reconcile(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.0"), "the chart that was begun last")
	})

	It("waits for that upgrade, and then for its approval", func(ctx context.Context) {
		gitlab.finishJobsAndRollouts(ctx)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.Version).To(Equal("10.4.0"))
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(HaveSuffix("=10.4.1"), "the advised annotation should approve the patch")
	})

	It("is applied at once after a migration has failed", func(ctx context.Context) {
		for _, job := range gitlab.upgradeMigrationJobs(ctx) {
			if isRunning := len(job.Status.Conditions) == 0; isRunning {
				gitlab.failJob(ctx, job.Name)
			}
		}
		core := gitlab.reconcile(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"), "the chart that was begun last")
	})

	It("is applied at once by the command in the status", func(ctx context.Context) {
		advice := expectTrue(gitlab.read(ctx), v2alpha1.ConditionProgressing, string(v2alpha1.UpgradeBatchedMigrations))
		gitlab.annotateAsAdvised(ctx, advice)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"), "the chart that was begun last")
	})
})
