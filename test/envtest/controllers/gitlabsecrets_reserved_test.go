package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The operator keeps its own records in Secrets, which a user must not be able to forge or change.
var _ = Describe("A GitLabSecrets that targets a record of the operator", func() {
	const recordLabel = "operator.gitlab.com/record-of"

	It("is refused the record's name, even before the record exists", func(ctx context.Context) {
		const reservedName = "gitlab-gitlabcore-secret-digests"
		secrets := create(ctx, entry(reservedName, static("digests.json", "{}")))

		reconciled := secrets.pass(ctx)

		message := saysReady(reconciled, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("reserved"))
		Expect(secrets.secret(ctx, reservedName)).To(BeNil(), "the Secret must not be created")
	})

	It("adds no key to a Secret with the record label", func(ctx context.Context) {
		secrets := create(ctx, entry("record", random("more", 8)))
		secrets.store(ctx, "record", map[string]string{"own": "x"}, func(s *corev1.Secret) {
			s.Labels = map[string]string{recordLabel: "gitlab"}
		})

		reconciled := secrets.pass(ctx)

		saysReady(reconciled, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(keys(secrets.secret(ctx, "record"))).To(ConsistOf("own"))
	})

	It("does not pass the record label on to its Secrets", func(ctx context.Context) {
		secrets := create(ctx, entry("token", random("token", 8)))
		secrets.edit(ctx, func(r *v2alpha1.GitLabSecrets) {
			metav1.SetMetaDataLabel(&r.ObjectMeta, recordLabel, "gitlab")
		})

		reconciled := secrets.settle(ctx)

		ready(reconciled)
		Expect(secrets.secret(ctx, "token").Labels).NotTo(HaveKey(recordLabel))
	})
})
