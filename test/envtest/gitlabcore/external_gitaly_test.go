package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Gitaly must be upgraded before GitLab, and the operator cannot upgrade an external one. Chart 10.4 runs GitLab 19.4.
var _ = Describe("An instance with an external Gitaly", func() {
	It("needs approval for a new minor, but not for a patch", Label("slow"), func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setValues(ctx, `
global:
  gitaly:
    external: [{name: outside, hostname: gitaly.example.com}]
`)
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)

		By("waiting for approval of the next minor")
		gitlab.setVersion(ctx, "10.4.0")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(ContainSubstring("Gitaly"))
		Expect(message).To(ContainSubstring("19.4"))

		By("upgrading with that approval, which does not cover the minor after it")
		gitlab.annotateAsAdvised(ctx, message)
		gitlab.finishUpgrade(ctx)
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)

		By("taking a patch without approval")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.finishUpgrade(ctx)

		By("needing no approval if the spec says that Gitaly is kept ahead")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.ExternalGitalyKeptAhead = true })
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonUpgradePathValid)
	})
})
