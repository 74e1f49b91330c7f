package gitlabcore_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
)

// Ready says that the cluster matches the spec, and Available that the workloads are rolled out. The alert
// GitLabUnavailable is only for an outage. In the simulation, Jobs and rollouts succeed before each reconcile.
var _ = Describe("The health of a release", Label("health"), func() {
	It("reports a deleted workload of a suspended instance, also after a restart", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		gitlab.actAndSettle(ctx, toggleSuspend)
		expectGitalyMissing := func() {
			GinkgoHelper()
			gitlab.expectNotReady(ctx, v2alpha1.ReasonSuspended)
			message := expectFalse(gitlab.core(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsNotReady)
			Expect(message).To(Equal("StatefulSet instance-gitaly does not exist"))
		}

		gitlab.actOnAndSettle(ctx, deleteObject, "StatefulSet "+gitalySet)
		expectGitalyMissing()

		gitlab.actAndSettle(ctx, restartOperator)
		expectGitalyMissing()

		By("showing it in portcullis status")
		report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: gitlab.namespace})
		Expect(err).NotTo(HaveOccurred())
		missing := status.Component{Kind: "StatefulSet", Name: gitalySet, State: "Missing"}
		Expect(report.Instances[0].Components).To(ContainElement(missing))
	})

	It("waits for new migrations, and not for those that were cleaned up", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})

		By("changing the migrations Job")
		gitlab.setValues(ctx, "gitlab: {migrations: {annotations: {run: '2'}}}")
		gitlab.reconcileOnce(ctx)
		message := gitlab.expectReadyCondition(ctx, metav1.ConditionUnknown, v2alpha1.ReasonWorkloadsNotReady)
		Expect(message).To(MatchRegexp(`^Job instance-migrations-\w+ is not complete`))
		expectTrue(gitlab.core(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsReady)

		By("deleting the finished Job")
		gitlab.reconcileUntilIdle(ctx)
		gitlab.actAndSettle(ctx, toggleSuspend, cleanUpJobs, restartOperator)
		gitlab.expectReadyCondition(ctx, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
	})

	It("ignores an autoscaler, and alerts for a refused apply only if a Service is gone", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", policies: startPolicyWebhook(ctx)})

		By("staying Ready without a write while webservice scales")
		gitlab.autoscale(ctx)
		// The operator can be faster than the Deployment controller.
		_, err := gitlab.operator.Reconcile(ctx, request(gitlab.namespace))
		Expect(err).NotTo(HaveOccurred())
		gitlab.expectReady(ctx)
		gitlab.autoscale(ctx)
		gitlab.reconcileOnce(ctx)
		Expect(gitlab.transport.writes).To(BeEmpty())
		gitlab.expectReady(ctx)

		By("correcting drift")
		gitlab.reconcileUntilIdle(ctx)
		gitlab.actOnAndSettle(ctx, changeObject, "Deployment "+webserviceName)
		gitlab.expectReady(ctx)

		By("not alerting for a refused update")
		gitlab.actOnAndSettle(ctx, denyUpdate, "Deployment")
		gitlab.actAndSettle(ctx, editValues)
		expectFalse(gitlab.core(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonApplyFailed)
		gitlab.expectNoAlert(ctx)

		By("alerting for a Service that cannot be re-created")
		gitlab.actOnAndSettle(ctx, denyCreate, "Service "+webserviceName)
		gitlab.actOnAndSettle(ctx, deleteObject, "Service "+webserviceName)
		Expect(gitlab.alertFires(ctx)).To(BeTrue(), "the Service is gone")
		gitlab.actAndSettle(ctx, restartOperator)
		Expect(gitlab.alertFires(ctx)).To(BeTrue(), "it is still gone")
	})

	It("does not alert for a new workload that is refused", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", policies: startPolicyWebhook(ctx)})
		gitlab.actOnAndSettle(ctx, denyCreate, "Deployment")
		gitlab.addServerWithClaim(ctx)
		gitlab.expectNotReady(ctx, v2alpha1.ReasonApplyFailed)
		gitlab.expectNoAlert(ctx)

		gitlab.actAndSettle(ctx, restartOperator)
		gitlab.expectNoAlert(ctx)

		By("staying quiet while Sidekiq idles and the autoscaling API is down")
		gitlab.actAndSettle(ctx, scaleSidekiqWithKEDA)
		gitlab.actOnAndSettle(ctx, makeAPIUnavailable, "autoscaling")
		gitlab.expectNoAlert(ctx)
	})

	It("ignores the claim of a server as soon as an upgrade has pruned the server", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		gitlab.addServerWithClaim(ctx)

		By("upgrading until the server is pruned, but not to the end")
		const untilPruned = 2
		gitlab.takeStep(ctx, historyStep{Action: requestUpgrade, Target: "10.4.1", Rounds: untilPruned})
		Expect(gitlab.get(ctx, cacheName, &appsv1.Deployment{})).To(BeFalse(), "%s should be gone", cacheName)
		Expect(gitlab.core(ctx).Status.Version).To(Equal("10.4.0"))
		gitlab.actAndSettle(ctx, deleteUnusedClaim)
		gitlab.expectReady(ctx)
	})

	It("reports a deleted Secret that the pods mount, and reruns the hook on request", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", hooks: true})

		By("deleting the password of Redis")
		password := &corev1.Secret{}
		name := gitlab.core(ctx).Spec.Redis.PasswordSecretRef.Name
		Expect(gitlab.get(ctx, name, password)).To(BeTrue(), "Secret %s should exist", name)
		gitlab.remove(ctx, password)
		gitlab.reconcileOnce(ctx)
		message := gitlab.expectNotReady(ctx, v2alpha1.ReasonMountedSecretMissing)
		Expect(message).To(ContainSubstring(password.Name))
		gitlab.expectNoAlert(ctx)

		By("running the hook a second time on request")
		gitlab.requestReconcile(ctx)
		Expect(gitlab.jobSuccesses).To(HaveKeyWithValue("instance-shared-secrets", 2))

		By("reporting the Secret during a suspension too")
		gitlab.actAndSettle(ctx, toggleSuspend)
		gitlab.expectNotReady(ctx, v2alpha1.ReasonMountedSecretMissing)

		By("resuming, and restoring the Secret")
		gitlab.actAndSettle(ctx, toggleSuspend)
		password.ResourceVersion = ""
		Expect(gitlab.client.Create(ctx, password)).To(Succeed())
		gitlab.reconcileUntilIdle(ctx)
		gitlab.expectReady(ctx)
	})

	// The undo brings back BYPASS_SCHEMA_VERSION, which only an upgrade may set. The sidecar and the restart annotation
	// belong to others, and stay.
	It("reverts a rollout undo, but only reports one from before the operator's start", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		expectOnlyVariableReverted := func() {
			GinkgoHelper()
			gitlab.expectReady(ctx)
			template := gitlab.webservice(ctx).Spec.Template
			Expect(template.Spec.Containers[0].Env).NotTo(ContainElement(HaveField("Name", "BYPASS_SCHEMA_VERSION")))
			Expect(template.Spec.Containers).To(ContainElement(HaveField("Image", "mesh:0")))
			Expect(template.Annotations).To(HaveKey("kubectl.kubernetes.io/restartedAt"))
		}

		By("reverting an undo that the operator sees")
		gitlab.actAndSettle(ctx, injectSidecar)
		gitlab.undoRollout(ctx)
		gitlab.reconcileUntilIdle(ctx)
		expectOnlyVariableReverted()

		By("reporting an undo that it finds at its start")
		gitlab.undoRollout(ctx)
		generation := gitlab.webservice(ctx).Generation
		gitlab.actAndSettle(ctx, restartOperator)
		message := gitlab.expectNotReady(ctx, v2alpha1.ReasonDriftContested)
		Expect(message).To(ContainSubstring("BYPASS_SCHEMA_VERSION"))
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation))

		By("leaving it while an invalid edit is refused")
		gitlab.setValues(ctx, invalidEdition)
		gitlab.actAndSettle(ctx, restartOperator)
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation), "the edit is refused")

		By("reverting it on request")
		gitlab.requestReconcile(ctx)
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation + 1))
		gitlab.setValues(ctx, defaultEdition)
		gitlab.reconcileUntilIdle(ctx)
		expectOnlyVariableReverted()
	})

	It("stops after at most three Jobs if their names differ in every render", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", hooks: true})
		before := len(gitlab.jobSuccesses)

		gitlab.setValues(ctx, "global: {job: {nameSuffixOverride: '{{ randNumeric 8 }}'}}")
		const renders = 5
		for range renders {
			gitlab.actAndSettle(ctx, cleanUpJobs) // A deleted object causes a render.
		}
		message := gitlab.expectNotReady(ctx, v2alpha1.ReasonRenderFailed)
		Expect(message).To(ContainSubstring("nameSuffixOverride"))
		newJobs := len(gitlab.jobSuccesses) - before
		Expect(newJobs).To(BeElementOf(1, 2, 3), "Jobs that ran: %v", gitlab.jobSuccesses)

		By("removing the random suffix")
		gitlab.migrationsMayRepeat = true // The first migrations Job may run again.
		gitlab.setValues(ctx, "global: {job: null}")
		gitlab.reconcileUntilIdle(ctx)
		gitlab.expectReady(ctx)
	})
})

// webservice returns the Deployment of webservice.
func (h *history) webservice(ctx context.Context) *appsv1.Deployment {
	web := &appsv1.Deployment{}
	Expect(h.get(ctx, webserviceName, web)).To(BeTrue(), "%s should exist", webserviceName)
	return web
}

// undoRollout writes an earlier template as kubectl rollout undo does. It has a variable of an upgrade, and an older
// sidecar.
func (h *history) undoRollout(ctx context.Context) {
	web := h.webservice(ctx)
	containers := web.Spec.Template.Spec.Containers
	containers[0].Env = append(containers[0].Env, corev1.EnvVar{Name: "BYPASS_SCHEMA_VERSION", Value: "true"})
	containers[len(containers)-1].Image = "mesh:0"
	const restartedAt = "kubectl.kubernetes.io/restartedAt"
	metav1.SetMetaDataAnnotation(&web.Spec.Template.ObjectMeta, restartedAt, "2026-01-01T00:00:00Z")
	Expect(h.client.Update(ctx, web, client.FieldOwner("kubectl"))).To(Succeed())
}

// requestReconcile sets Flux's annotation for a reconcile, and lets everything come to rest.
func (h *history) requestReconcile(ctx context.Context) {
	GinkgoHelper()
	h.patch(ctx, h.core(ctx), "metadata: {annotations: {reconcile.fluxcd.io/requestedAt: now}}")
	h.reconcileUntilIdle(ctx)
}

// expectNoAlert expects that the alert GitLabUnavailable does not fire.
func (h *history) expectNoAlert(ctx context.Context) {
	GinkgoHelper()
	Expect(h.alertFires(ctx)).To(BeFalse(), "GitLabUnavailable fires after:\n%s", strings.Join(h.log, "\n"))
}
