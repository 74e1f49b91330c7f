package gitlabcore_test

import (
	"context"
	"strings"
	"testing/fstest"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

var _ = Describe("The warnings of postponed values", Label("waits"), func() {
	const (
		misspelledKey = "spec.chart.values.gitlab.gitaly.resorces"
		twoSlips      = `
gitlab: {gitaly: {resorces: {limits: {memory: 4Gi}}}}
global: {smtp: {enabled: true, authentication: "", address: "smtps://smtp.example.com"}}
`
	)

	It("are reported before the approval, can be accepted, and go with the values", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustPatch(ctx, gitlab.read(ctx), requireApproval)
		warningsBefore := configWarningOf(gitlab.reconcile(ctx))
		original := gitlab.read(ctx).Spec
		gitlab.discardEvents()

		By("making two slips in the edit that raises the version")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setValues(ctx, twoSlips)
		core := gitlab.reconcileTwice(ctx)
		expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForApproval)
		Expect(configWarningOf(core)).To(ContainSubstring(misspelledKey))
		Expect(configWarningOf(core)).To(ContainSubstring("global.smtp.address"))
		gitlab.expectEvents(v2alpha1.EventConfigWarning, HaveLen(1))
		gitlab.expectReconcileToWriteNothing(ctx)

		By("reporting a malformed entry")
		gitlab.annotate(ctx, acceptAnnotation, "UnknownValue")
		Expect(configWarningOf(gitlab.reconcile(ctx))).To(ContainSubstring("[AcceptInvalid]"))

		By("accepting one warning")
		gitlab.annotate(ctx, acceptAnnotation, "UnknownValue "+misspelledKey)
		core = gitlab.reconcile(ctx)
		Expect(configWarningOf(core)).NotTo(ContainSubstring(misspelledKey))
		Expect(configWarningOf(core)).To(ContainSubstring("global.smtp.address"))

		By("reverting the edit")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec, core.Annotations = original, nil })
		Expect(configWarningOf(gitlab.reconcile(ctx))).To(Equal(warningsBefore))
	})

	It("are those of the next chart, which knows its own keys", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithOldKey(ctx, requireApproval)

		byStaticVersion.request(ctx, gitlab)
		gitlab.patch(ctx, movedKey)
		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {gitlab: {gitaly: {resorces: {}}}}}}")

		message := gitlab.expectTrue(ctx, v2alpha1.ConditionConfigWarning, "UnknownValue")
		Expect(message).To(ContainSubstring(misspelledKey))
		Expect(message).NotTo(ContainSubstring("entrance"))
	})
})

var _ = Describe("An edit that a waiting upgrade keeps from being applied", Label("waits"), func() {
	const (
		newTimeZone = "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}"
		postponed   = "ChangePostponed: this edit is not applied until "
	)

	It("is reported while the running chart is missing, and applied when it returns", func(ctx context.Context) {
		gitlab := runningWithOldKey(ctx, requireApproval, withoutOldKey)
		gitlab.take(ctx, actionStep{do: byLatest.request})
		gitlab.expectReady(ctx)

		By("replacing the operator by one that has only the next chart")
		archive := "gitlab-" + chartWithNewKey + ".tgz"
		onlyNextChart := fstest.MapFS{archive: chartsWithMovedKey()[archive]}
		gitlab.releases = engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), onlyNextChart))
		gitlab.startOperator()
		gitlab.administrator.patchAndSettle(ctx, "spec: {postgresql: {host: standby.example.com}}")

		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(ContainSubstring("edits are not applied until chart " + chartWithOldKey + " is available"))
		wantWarning := postponed + "the running chart " + chartWithOldKey
		Expect(gitlab.webhookWarnings).To(ContainElement(HavePrefix(wantWarning)))

		By("putting the archive back, as advised")
		Expect(message).To(ContainSubstring("HELM_CHARTS"))
		gitlab.releases = releasesWithMovedKey()
		gitlab.startOperator()
		gitlab.settle(ctx)
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-webservice"]).To(ContainSubstring("standby.example.com"))
		gitlab.expectReady(ctx)
	})

	DescribeTable("gets a warning exactly if the upgrade waits for an external Gitaly",
		func(ctx context.Context, edit string, wantWait bool) {
			gitlab := runningInstance(ctx, "10.3.0")
			gitlab.setValues(ctx, "global: {gitaly: {external: [{name: second, hostname: gitaly.example.com}]}}")
			gitlab.reconcile(ctx)
			gitlab.finishJobsAndRollouts(ctx)
			stored := gitlab.reconcile(ctx)

			gitlab.setVersion(ctx, "10.4.1")
			mustPatch(ctx, gitlab.read(ctx), newTimeZone)
			mustPatch(ctx, gitlab.read(ctx), edit)
			findings := gitlab.webhookFindings(ctx, gitlab.read(ctx), stored)
			core := gitlab.reconcile(ctx)

			warning := ContainElement(HaveField("Message", ContainSubstring("the upgrade begins, after its approval")))
			if !wantWait {
				warning = Not(ContainElement(HaveField("Code", "ChangePostponed")))
			}
			Expect(findings).To(warning)
			Expect(core.Status.Upgrade).To(HaveField("ValuesHeld", wantWait))
		},
		Entry("without approval", "{}", true),
		Entry("with approval", Label("slow"),
			"metadata: {annotations: {operator.gitlab.com/approve-upgrade: 10.4.1}}", false),
		Entry("if Gitaly is kept ahead", Label("slow"), "spec: {upgrade: {externalGitalyKeptAhead: true}}", false),
	)
})

var _ = Describe("The reports of a wait", Label("waits"), func() {
	const (
		misspelled    = "gitlab: {gitaly: {resorces: {}}}"
		misspelledKey = "gitlab.gitaly.resorces"
		newTimeZone   = "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}"
	)

	It("keep a fault of the running instance whose fix is postponed", func(ctx context.Context) {
		gitlab := runningWithOldKey(ctx, requireApproval, withoutOldKey)
		gitlab.writeValues(ctx, "values", misspelled)
		gitlab.settle(ctx)
		Expect(configWarningOf(gitlab.core(ctx))).To(ContainSubstring(misspelledKey))

		byStaticVersion.request(ctx, gitlab)
		gitlab.writeValues(ctx, "values", "gitlab: {gitaly: {persistenc: {}}}")
		gitlab.settle(ctx)
		gitlab.startOperator()
		gitlab.settle(ctx)

		warnings := configWarningOf(gitlab.core(ctx))
		Expect(strings.Count(warnings, misspelledKey)).To(Equal(1), warnings)
		Expect(warnings).To(ContainSubstring("persistenc"))

		gitlab.approveAndExpectUpgrade(ctx, chartWithNewKey)
		Expect(configWarningOf(gitlab.core(ctx))).NotTo(ContainSubstring(misspelledKey))
	})

	It("name a fault once if the running and the postponed values have it", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithOldKey(ctx, requireApproval, withoutOldKey, "spec: {chart: {values: {"+misspelled+"}}}")

		byStaticVersion.request(ctx, gitlab)
		gitlab.patchAndSettle(ctx, newTimeZone)

		warnings := configWarningOf(gitlab.core(ctx))
		Expect(strings.Count(warnings, misspelledKey)).To(Equal(1), warnings)
	})

	It("keep a chart rejected while a source of values is missing", func(ctx context.Context) {
		gitlab := rejectedForOldKey(ctx, byLatest, approvalGate)

		mustDelete(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, "values")})
		gitlab.settle(ctx)

		gitlab.expectFalse(ctx, v2alpha1.ConditionInitialized, v2alpha1.ReasonValuesReferenceNotFound)
		gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
	})

	It("promise no later apply to an edit that is refused, or that is a revert", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustPatch(ctx, gitlab.read(ctx), requireApproval)
		applied := gitlab.reconcile(ctx)
		gitlab.setVersion(ctx, "10.4.1")
		mustPatch(ctx, gitlab.read(ctx), newTimeZone)
		stored := gitlab.reconcileTwice(ctx)
		Expect(stored.Status.Upgrade).To(HaveField("ValuesHeld", true))
		postponed := ContainElement(HaveField("Code", "ChangePostponed"))

		edited := stored.DeepCopy()
		edited.Spec.PostgreSQL.Host = "standby.example.com"
		Expect(gitlab.webhookFindings(ctx, edited, stored)).To(postponed)

		refused := stored.DeepCopy()
		refused.Spec.Chart.Values.Raw = toJSON("gitlab: {webservice: {maxReplicas: six}}")
		findings := gitlab.webhookFindings(ctx, refused, stored)
		Expect(findings).To(ContainElement(HaveField("Severity", "error")))
		Expect(findings).NotTo(postponed)

		reverted := stored.DeepCopy()
		reverted.Spec.Chart = applied.Spec.Chart
		Expect(gitlab.webhookFindings(ctx, reverted, stored)).NotTo(postponed)
	})
})
