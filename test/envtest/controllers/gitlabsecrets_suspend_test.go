package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("A suspended GitLabSecrets", func() {
	It("reports its Secrets and generates none until it is resumed", func(ctx context.Context) {
		By("generating the Secret")
		secrets := create(ctx, entry("tokens", random("token", 32)))
		secrets.settle(ctx)

		By("staying Ready when it is suspended")
		secrets.edit(ctx, func(s *v2alpha1.GitLabSecrets) {
			s.Spec.Suspend = true
			s.Annotations = map[string]string{v2alpha1.AnnotationReconcileRequest: "now"}
		})
		reconciled := secrets.pass(ctx)
		suspended := apimeta.FindStatusCondition(reconciled.Status.Conditions, v2alpha1.ConditionSuspended)
		Expect(suspended).To(HaveField("Status", metav1.ConditionTrue))
		ready(secrets.read(ctx))

		By("reporting a deleted Secret without generating it")
		secrets.remove(ctx, "tokens")
		reconciled = secrets.pass(ctx)
		saysReady(reconciled, metav1.ConditionUnknown, v2alpha1.ReasonSuspended)
		Expect(secrets.secret(ctx, "tokens")).To(BeNil(), "the Secret was generated during the suspension")

		By("generating it when resumed, with the reconcile request acknowledged")
		secrets.edit(ctx, func(s *v2alpha1.GitLabSecrets) { s.Spec.Suspend = false })
		reconciled = secrets.settle(ctx)
		Expect(reconciled.Status.LastHandledReconcileAt).To(Equal("now"))
		Expect(secrets.secret(ctx, "tokens")).NotTo(BeNil(), "the Secret is still missing")
	})
})
