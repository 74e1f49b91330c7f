package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("A record of the operator", func() {
	const label = "operator.gitlab.com/record-of"

	It("keeps its name, also before it exists", func(ctx context.Context) {
		i := create(ctx, entry("gitlab-gitlabcore-secret-digests", static("digests.json", "{}")))
		Expect(saysReady(i.pass(ctx), metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)).To(ContainSubstring("reserved"))
		Expect(i.secret(ctx, "gitlab-gitlabcore-secret-digests")).To(BeNil())
	})

	It("gets no key", func(ctx context.Context) {
		i := create(ctx, entry("record", random("more", 8)))
		i.store(ctx, "record", map[string]string{"own": "x"}, func(s *corev1.Secret) { s.Labels = map[string]string{label: "gitlab"} })
		saysReady(i.pass(ctx), metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(keys(i.secret(ctx, "record"))).To(ConsistOf("own"))
	})

	It("is not made of another Secret by a label of the resource", func(ctx context.Context) {
		i := create(ctx, entry("token", random("token", 8)))
		i.edit(ctx, func(r *v2alpha1.GitLabSecrets) { metav1.SetMetaDataLabel(&r.ObjectMeta, label, "gitlab") })
		ready(i.settle(ctx))
		Expect(i.secret(ctx, "token").Labels).NotTo(HaveKey(label))
	})
})
