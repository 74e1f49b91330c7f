package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// global.gitlabVersion can raise GitLab without a new chart, which must not get around the approval of upgrades. Chart
// 10.3.0 runs GitLab 19.3.0.
var _ = Describe("The next minor in valuesFrom, while upgrades need approval", func() {
	var gitlab *instance

	pinNextMinor := func(ctx context.Context) {
		pin := gitlab.newConfigMap("pin", map[string]string{"values.yaml": "global: {gitlabVersion: 19.4.9}"})
		mustCreate(ctx, pin)
		gitlab.takeValuesFromConfigMap(ctx, "pin")
		gitlab.reconcile(ctx)
	}

	expectNextMinorOnlyAfterApproval := func(ctx context.Context) {
		gitlab.reconcile(ctx)
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.3.0"))

		gitlab.annotate(ctx, v2alpha1.AnnotationApproveUpgrade, "10.4.1")
		gitlab.reconcileUntilUpgraded(ctx)
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.4.9"))
	}

	BeforeEach(func(ctx context.Context) {
		gitlab = runningInstance(ctx, "10.3.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		gitlab.reconcile(ctx)
	})

	It("is refused until the chart is raised too", Label("guard"), func(ctx context.Context) {
		pinNextMinor(ctx)
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonUpgradePathBroken)

		gitlab.setVersion(ctx, "10.4.1")
		expectNextMinorOnlyAfterApproval(ctx)
	})

	It("does not reach the running chart while the upgrade waits", func(ctx context.Context) {
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcile(ctx)

		pinNextMinor(ctx)
		message := expectFalse(gitlab.read(ctx), v2alpha1.ConditionReady, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(ContainSubstring("to apply other edits now, revert the pin"))
		expectNextMinorOnlyAfterApproval(ctx)
	})

	It("lets other edits through once it is reverted, as the status advises", func(ctx context.Context) {
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcile(ctx)
		pinNextMinor(ctx)

		reverted := gitlab.newConfigMap("pin", map[string]string{"values.yaml": "global: {extraEnv: {EDITED: later}}"})
		mustUpdate(ctx, reverted)
		gitlab.reconcileTwice(ctx)
		Expect(gitlab.webserviceEnv(ctx)).To(ContainElement(HaveField("Name", "EDITED")))
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.3.0"))
	})

	It("is not called postponed if it is a downgrade", Label("slow"), func(ctx context.Context) {
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcile(ctx)
		pinNextMinor(ctx)

		mustUpdate(ctx, gitlab.newConfigMap("pin", map[string]string{"values.yaml": "global: {gitlabVersion: 19.2.0}"}))
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionReady, v2alpha1.ReasonDowngradeRefused)
		Expect(message).To(ContainSubstring("cannot downgrade GitLab"))
		Expect(message).NotTo(ContainSubstring("postponed"))
	})

	It("is applied once requireApproval is off, and stays when it is on again", func(ctx context.Context) {
		pinNextMinor(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = false })
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.4.9"))

		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		core := gitlab.reconcile(ctx)
		expectReady(core)
	})
})
