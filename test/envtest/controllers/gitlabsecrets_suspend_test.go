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
		i := create(ctx, entry("tokens", random("token", 32)))
		i.settle(ctx)
		i.edit(ctx, func(s *v2alpha1.GitLabSecrets) {
			s.Spec.Suspend, s.Annotations = true, map[string]string{v2alpha1.AnnotationReconcileRequest: "now"}
		})
		Expect(apimeta.IsStatusConditionTrue(i.pass(ctx).Status.Conditions, v2alpha1.ConditionSuspended)).To(BeTrue())
		ready(i.read(ctx))
		i.remove(ctx, "tokens")
		saysReady(i.pass(ctx), metav1.ConditionUnknown, v2alpha1.ReasonSuspended)
		Expect(i.secret(ctx, "tokens")).To(BeNil())

		i.edit(ctx, func(s *v2alpha1.GitLabSecrets) { s.Spec.Suspend = false })
		Expect(i.settle(ctx).Status.LastHandledReconcileAt).To(Equal("now"))
		Expect(i.secret(ctx, "tokens")).NotTo(BeNil())
	})
})
