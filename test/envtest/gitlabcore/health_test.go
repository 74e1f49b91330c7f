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

func (h *history) webservice(ctx context.Context) *appsv1.Deployment {
	web := &appsv1.Deployment{}
	Expect(h.get(ctx, webserviceName, web)).To(BeTrue())
	return web
}

// undo writes an earlier template as kubectl rollout undo does. It has a variable of an upgrade, and an older sidecar.
func (h *history) undo(ctx context.Context) {
	web := h.webservice(ctx)
	containers := web.Spec.Template.Spec.Containers
	containers[0].Env = append(containers[0].Env, corev1.EnvVar{Name: "BYPASS_SCHEMA_VERSION", Value: "true"})
	containers[len(containers)-1].Image = "mesh:0"
	metav1.SetMetaDataAnnotation(&web.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "2026-01-01T00:00:00Z")
	Expect(h.client.Update(ctx, web, client.FieldOwner("kubectl"))).To(Succeed())
}

func (h *history) requestReconcile(ctx context.Context) {
	h.patch(ctx, h.core(ctx), `{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":"now"}}}`)
	h.run(ctx, untilRest)
}

var _ = Describe("The health of a release", Label("health"), func() {
	It("misses the workloads of a suspended instance, also after a restart of the operator", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.do(ctx, "suspend")
		for _, step := range []string{"delete: StatefulSet " + gitalySet, "restart the operator"} {
			h.do(ctx, step)
			h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonSuspended)
			Expect(says(h.core(ctx), v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)).
				To(Equal("StatefulSet instance-gitaly does not exist"))
		}
		report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: h.namespace})
		Expect(err).NotTo(HaveOccurred())
		Expect(report.Instances[0].Components).To(ContainElement(status.Component{Kind: "StatefulSet", Name: gitalySet, State: "Missing"}))
	})

	It("waits for new migrations, and not for those that were cleaned up", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"gitlab":{"migrations":{"annotations":{"run":"2"}}}}}}}`)
		h.round(ctx)
		Expect(h.expect(ctx, metav1.ConditionUnknown, v2alpha1.ReasonWorkloadsNotReady)).To(MatchRegexp(`^Job instance-migrations-\w+ is not complete`))
		says(h.core(ctx), v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)
		h.run(ctx, untilRest)
		h.do(ctx, "suspend", "clean up Jobs", "restart the operator")
		h.expect(ctx, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
	})

	It("applies nothing for an autoscaler, and pages no one for a refused apply", func(ctx context.Context) {
		h := newHistory(ctx, startPolicyWebhook(ctx), "10.4.0", false)
		h.autoscale(ctx)
		// The operator can be faster than the Deployment controller.
		_, err := h.operator.Reconcile(ctx, request(h.namespace))
		Expect(err).NotTo(HaveOccurred())
		h.isReady(ctx)
		h.autoscale(ctx)
		h.round(ctx)
		Expect(h.transport.writes).To(BeEmpty())
		h.isReady(ctx)

		h.run(ctx, untilRest)
		h.do(ctx, "change: Deployment "+webserviceName)
		h.isReady(ctx)

		h.do(ctx, "deny UPDATE: Deployment", "edit")
		says(h.core(ctx), v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		Expect(h.pages(ctx)).To(BeFalse(), "%s", strings.Join(h.log, "\n"))
		h.do(ctx, "deny CREATE: Service "+webserviceName, "delete: Service "+webserviceName)
		Expect(h.pages(ctx)).To(BeTrue(), "the Service is gone")
		h.do(ctx, "restart the operator")
		Expect(h.pages(ctx)).To(BeTrue(), "it is still gone")
	})

	It("pages no one for a new workload that is refused", func(ctx context.Context) {
		h := newHistory(ctx, startPolicyWebhook(ctx), "10.4.0", false)
		h.do(ctx, "deny CREATE: Deployment")
		h.addCache(ctx)
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		Expect(h.pages(ctx)).To(BeFalse(), "%s", strings.Join(h.log, "\n"))
		h.do(ctx, "restart the operator")
		Expect(h.pages(ctx)).To(BeFalse(), "%s", strings.Join(h.log, "\n"))
		h.do(ctx, "KEDA scales", "take an API away: autoscaling")
		Expect(h.pages(ctx)).To(BeFalse(), "%s", strings.Join(h.log, "\n"))
	})

	It("forgets the claim of a server as soon as an upgrade has pruned that", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.addCache(ctx)
		h.take(ctx, historyStep{Action: "upgrade", Pick: 1, Rounds: 2})
		Expect(h.get(ctx, cacheName, &appsv1.Deployment{})).To(BeFalse())
		Expect(h.core(ctx).Status.Version).To(Equal("10.4.0"))
		h.do(ctx, "delete an unused claim")
		h.isReady(ctx)
	})

	It("misses a deleted Secret that the pods mount, and runs the hook again on request", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", true)
		token := &corev1.Secret{}
		Expect(h.get(ctx, h.core(ctx).Spec.Redis.PasswordSecretRef.Name, token)).To(BeTrue())
		h.remove(ctx, token)
		h.round(ctx)
		Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonMountedSecretMissing)).To(ContainSubstring(token.Name))
		Expect(h.pages(ctx)).To(BeFalse(), "%s", strings.Join(h.log, "\n"))
		h.requestReconcile(ctx)
		Expect(h.succeeded).To(HaveKeyWithValue("instance-shared-secrets", 2))
		h.do(ctx, "suspend")
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonMountedSecretMissing)
		h.do(ctx, "suspend")
		token.ResourceVersion = ""
		Expect(h.client.Create(ctx, token)).To(Succeed())
		h.run(ctx, untilRest)
		h.isReady(ctx)
	})

	It("removes the settings of a rollout undo, and only reports those that it finds at its start", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		isReverted := func() {
			GinkgoHelper()
			h.isReady(ctx)
			template := h.webservice(ctx).Spec.Template
			Expect(template.Spec.Containers[0].Env).NotTo(ContainElement(HaveField("Name", "BYPASS_SCHEMA_VERSION")))
			Expect(template.Spec.Containers).To(ContainElement(HaveField("Image", "mesh:0")))
			Expect(template.Annotations).To(HaveKey("kubectl.kubernetes.io/restartedAt"))
		}
		h.do(ctx, "inject a sidecar")
		h.undo(ctx)
		h.run(ctx, untilRest)
		isReverted()

		h.undo(ctx)
		generation := h.webservice(ctx).Generation
		h.do(ctx, "restart the operator")
		Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonDriftContested)).To(ContainSubstring("BYPASS_SCHEMA_VERSION"))
		Expect(h.webservice(ctx).Generation).To(Equal(generation))
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"global":{"edition":"none"}}}}}`)
		h.do(ctx, "restart the operator")
		Expect(h.webservice(ctx).Generation).To(Equal(generation), "the edit is refused")
		h.requestReconcile(ctx)
		Expect(h.webservice(ctx).Generation).To(Equal(generation + 1))
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"global":{"edition":null}}}}}`)
		h.run(ctx, untilRest)
		isReverted()
	})

	It("creates few Jobs whose names differ in every render", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", true)
		before := len(h.succeeded)
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"global":{"job":{"nameSuffixOverride":"{{ randNumeric 8 }}"}}}}}}`)
		for range 5 {
			h.do(ctx, "clean up Jobs") // A deleted object causes a render.
		}
		Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonRenderFailed)).To(ContainSubstring("nameSuffixOverride"))
		Expect(len(h.succeeded) - before).To(BeElementOf(1, 2, 3))
		h.reverted = true
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"global":{"job":null}}}}}`)
		h.run(ctx, untilRest)
		h.isReady(ctx)
	})
})
