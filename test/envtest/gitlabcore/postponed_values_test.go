package gitlabcore_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The instances start with the shared-secrets hooks switched off. A null restores the default, which is on.
const (
	enableHooks         = "shared-secrets: null"
	hooksAndNewVariable = "{shared-secrets: null, global: {extraEnv: {NEW: x}}}"
)

// Values that are edited together with the version may be meant for the new chart, so they wait for the upgrade.
// Meanwhile the operator repairs drift from its copy of the old objects, the last-applied Secret.
var _ = Describe("Values that are postponed with an upgrade", func() {
	It("do not stop the repair of the running version until the upgrade begins", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		message := gitlab.requestUpgradeOutsideWindow(ctx)
		gitlab.discardEvents()

		By("re-creating a deleted Service")
		gitlab.deleteService(ctx, webservice)
		gitlab.reconcile(ctx)
		gitlab.expectPresent(ctx, &corev1.Service{}, webservice)
		gitlab.expectEvents(v2alpha1.EventDriftCorrected, HaveLen(1))

		By("re-creating a deleted Deployment with the old values, after a restart of the operator")
		before := gitlab.webservice(ctx)
		mustDelete(ctx, before)
		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before.Spec))
		gitlab.finishRollouts(ctx)

		By("beginning once the user overrides the window and approves")
		gitlab.annotateAsAdvised(ctx, message)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		advice := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)
		gitlab.annotateAsAdvised(ctx, advice)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"), "the chart that was begun last")
	})

	It("are not applied if the instance becomes unhealthy while the hooks run", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		before := gitlab.webservice(ctx).Spec

		By("asking for an upgrade with hooks and a new variable")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setValues(ctx, hooksAndNewVariable)
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)

		By("losing Gitaly")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("the changed values are postponed"))

		By("still postponing the values after the hooks")
		gitlab.completeJobs(ctx)
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade).To(HaveField("ValuesHeld", true))
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before))
	})

	It("are not applied if they replace an upgrade that waited without values", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		before := gitlab.webservice(ctx).Spec

		By("blocking an upgrade without values")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.setVersion(ctx, "10.4.0")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		gitlab.finishRollouts(ctx)

		By("asking for another upgrade with hooks and a new variable")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setValues(ctx, hooksAndNewVariable)
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)

		By("losing Gitaly while the hooks run")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("the changed values are postponed"))
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before))
	})

	It("do not stop the repair of the running version while a hook is overdue", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setValues(ctx, enableHooks)
		gitlab.reconcile(ctx)

		gitlab.advanceClock(time.Hour)
		gitlab.deleteService(ctx, webservice)
		_, err := gitlab.reconciler.Reconcile(ctx, request(gitlab.namespace))

		Expect(err).To(HaveOccurred())
		expectFalse(gitlab.read(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksFailed)
		gitlab.expectPresent(ctx, &corev1.Service{}, webservice)
	})

	It("leave a deleted Service reported if the last-applied Secret is not their own", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.requestUpgradeOutsideWindow(ctx)

		By("overwriting the Secret with that of another instance")
		other := &corev1.Secret{}
		runningInstance(ctx, "10.3.0").mustGet(ctx, other, lastAppliedSecret)
		foreignObjects := base64.StdEncoding.EncodeToString(other.Data["objects.json.gz"])
		gitlab.patchSecret(ctx, lastAppliedSecret, fmt.Sprintf("data: {objects.json.gz: %q}", foreignObjects))

		By("deleting a Service")
		gitlab.deleteService(ctx, webservice)
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionAvailable, v2alpha1.ReasonObjectsMissing)
		Expect(message).To(ContainSubstring("Service " + webservice))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseFailed), "the alert GitLabUnavailable asks for it")
	})
})

var _ = Describe("Values that come with an impossible upgrade", func() {
	const valuesThatNextChartRejects = `
global:
  extraEnv: {NEW: x}
  extraEnvTpl: '{{ if eq .Chart.Version "10.4.1" }}{{ fail "not here" }}{{ end }}'
`
	containNewVariable := ContainElement(HaveField("Name", "NEW"))

	DescribeTable("are postponed until it is canceled", func(ctx context.Context, version, reason string) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, version)
		gitlab.setValues(ctx, valuesThatNextChartRejects)
		gitlab.reconcileAndExpectBlocked(ctx, reason)

		By("re-creating a deleted Deployment with the old values")
		mustDelete(ctx, gitlab.webservice(ctx))
		gitlab.restartOperator()
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionProgressing, v2alpha1.ReasonValuesHeld)
		Expect(message).To(ContainSubstring("set spec.version to 10.3.0, unless"))
		Expect(gitlab.webserviceEnv(ctx)).NotTo(containNewVariable)

		By("applying the values when the upgrade is canceled")
		gitlab.setVersion(ctx, "10.3.0")
		core = gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionProgressing, v2alpha1.ReasonUpgradeComplete)
		Expect(gitlab.webserviceEnv(ctx)).To(containNewVariable)

		By("applying those that are written later than the version")
		gitlab.setVersion(ctx, version)
		gitlab.reconcileAndExpectBlocked(ctx, reason)
		gitlab.setValues(ctx, "global: {extraEnv: null}")
		gitlab.reconcileAndExpectBlocked(ctx, reason)
		Expect(gitlab.webserviceEnv(ctx)).NotTo(containNewVariable)
	},
		Entry("to a chart that rejects them", "10.4.1", v2alpha1.ReasonPreflightRejected),
		Entry("to a version without a chart", "10.4.9", v2alpha1.ReasonChartUnavailable),
	)
})

// The dry run of the next chart fails too, but that does not make the correction a value for the next chart.
var _ = Describe("A value that only the API server refuses while an upgrade waits", func() {
	It("is replaced by its correction", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustPatch(ctx, gitlab.read(ctx), requireApproval)
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)

		const addressOutsideTheRange = `{apiVersion: v1, kind: Service, metadata: {name: extra},
  spec: {clusterIP: 203.0.113.10, ports: [{port: 80}]}}`
		gitlab.setValues(ctx, extraResources(addressOutsideTheRange))
		core, _ := gitlab.fails(ctx)
		expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)

		const withoutAddress = "{apiVersion: v1, kind: Service, metadata: {name: extra}, spec: {ports: [{port: 80}]}}"
		gitlab.setValues(ctx, extraResources(withoutAddress))
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)

		gitlab.expectPresent(ctx, &corev1.Service{}, "extra")
	})
})

// requestUpgradeOutsideWindow asks for 10.4.1 and new values while the maintenance window is closed. It returns the
// message of the blocked upgrade.
func (i *instance) requestUpgradeOutsideWindow(ctx context.Context) string {
	GinkgoHelper()
	i.setValues(ctx, "global: {extraEnv: {NEW: x}}")
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Spec.Version.Version = "10.4.1"
		core.Spec.Upgrade.Window = &v2alpha1.MaintenanceWindow{
			Schedule: fmt.Sprintf("0 %d * * *", i.now.UTC().Add(12*time.Hour).Hour()),
			Duration: "1h",
		}
	})
	return i.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForWindow)
}
