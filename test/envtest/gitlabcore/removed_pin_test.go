package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("A pin that is removed while upgrades need an approval", func() {
	const (
		pinnedWithApproval = `
spec: {upgrade: {requireApproval: true}, chart: {values: {global: {gitlabVersion: 19.2.0}}}}`
		removePin = "spec: {chart: {values: {global: {gitlabVersion: null}}}}"
		approve   = "metadata: {annotations: {" + v2alpha1.AnnotationApproveUpgrade + ": 10.2.4}}"
	)

	It("changes no pod, also after a restart, until an upgrade is approved", func(ctx context.Context) {
		admin := newAdmin(ctx)
		admin.setReferencedValues(ctx, "global: {gitlabVersion: 19.2.0}")
		admin.createAndSettle(ctx, "10.2.1", valuesFromConfigMap, "spec: {upgrade: {requireApproval: true}}")
		admin.expectReady(ctx)
		before := admin.workloadStates(ctx)

		By("blocking an edit of valuesFrom")
		admin.setReferencedValues(ctx, "{}")
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonUpgradePathBroken)
		Expect(admin.workloadStates(ctx)).To(Equal(before))

		By("waiting for the approval of the next patch")
		admin.patchAndSettle(ctx, "spec: {version: {version: 10.2.4}}")
		Expect(admin.workloadStates(ctx)).To(Equal(before))

		By("upgrading after the approval")
		admin.patchAndSettle(ctx, approve)
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("10.2.4"))
	})

	It("changes no pod while an earlier upgrade waits, and goes with that upgrade", func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.2.1", pinnedWithApproval)
		admin.patchAndSettle(ctx, "spec: {version: {version: 10.2.4}}")
		before := admin.workloadStates(ctx)

		By("waiting for the approval")
		admin.patchAndSettle(ctx, removePin)
		Expect(admin.workloadStates(ctx)).To(Equal(before))
		Expect(admin.core(ctx).Status.Upgrade).To(HaveField("ValuesHeld", true))

		By("refusing to cancel the upgrade, which would apply the removal at once")
		cancelled := admin.core(ctx)
		cancelled.Spec.Version.Version = "10.2.1"
		findings := (&instance{reconciler: admin.reconciler}).webhookFindings(ctx, cancelled, admin.core(ctx))
		Expect(findings).To(ContainElement(And(HaveField("Severity", "error"), HaveField("Code", "UpgradePathBroken"))))

		By("upgrading after the approval")
		admin.patchAndSettle(ctx, approve)
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("10.2.4"))
	})

	It("is named in the advice on how to apply the other edits now", func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.2.1", pinnedWithApproval)

		By("postponing the removal together with another edit")
		admin.patchAndSettle(ctx, `
spec: {version: {version: 10.2.4}, chart: {values: {global: {gitlabVersion: null, time_zone: Europe/Berlin}}}}`)
		Expect(admin.webhookWarnings).To(ContainElement(ContainSubstring("including the change of the pinned")))

		By("cancelling the upgrade and restoring the pin")
		admin.patchAndSettle(ctx, `
spec: {version: {version: 10.2.1}, chart: {values: {global: {gitlabVersion: 19.2.0}}}}`)
		admin.expectReady(ctx)
	})
})

var _ = DescribeTable("A pin that is raised while an upgrade waits for its approval goes with that upgrade",
	func(ctx context.Context, values, nextChart, nextPin string) {
		admin := newAdminWithInstance(ctx, "10.2.1",
			"spec: {upgrade: {requireApproval: true}, chart: {values: "+values+"}}")
		admin.patchAndSettle(ctx, "spec: {version: {version: "+nextChart+"}}")
		before := admin.workloadStates(ctx)

		By("postponing the pin, and changing no pod")
		admin.patchAndSettle(ctx, "spec: {chart: {values: {global: {gitlabVersion: "+nextPin+"}}}}")
		Expect(admin.workloadStates(ctx)).To(Equal(before))

		By("upgrading after the approval")
		admin.patchAndSettle(ctx, "metadata: {annotations: {"+v2alpha1.AnnotationApproveUpgrade+": "+nextChart+"}}")
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal(nextChart))
	},
	Entry("from an older pin to the next minor", "{global: {gitlabVersion: 19.2.1}}", "10.3.0", "19.3.0"),
	Entry("from the chart's version to a patch", "{}", "10.2.4", "19.2.4"),
)
