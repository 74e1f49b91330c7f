package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

var _ = Describe("A setting that GitLab refuses", func() {
	It("is a warning in the Secret of an instance that runs, is held in its values, and stops no repair", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := small(namespace)
			core.Annotations = map[string]string{gitlabchart.AnnotationExternalRoutes: "http,ssh"}
			return core
		})
		i.serverSecrets(ctx)
		i.patchSecret(ctx, "storage", `{"stringData": {"password": "s3: {secretkey: hunter2}"}}`)
		Expect(says(i.pass(ctx), v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "SecretFormat")).To(
			And(ContainSubstring("spec.objectStorage.connectionSecretRef"), Not(ContainSubstring("hunter2"))))
		i.patchSecret(ctx, "storage", `{"stringData": {"password": "provider: AWS"}}`)
		Expect(apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())

		i.setValues(ctx, `{"registry": {"enabled": true, "storage": {"secret": "storage", "key": "password"}}}`)
		Expect(w.Live.Delete(ctx, i.webservice(ctx))).To(Succeed())
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)).To(ContainSubstring("same Secret key"))
		Expect(i.webservice(ctx).DeletionTimestamp).To(BeNil())
	})

	It("is held when it newly comes through valuesFrom", func(ctx context.Context) {
		i := old(ctx)
		Expect(w.Live.Create(ctx, i.configMap("more", map[string]string{"values.yaml": "global: {time_zone: Mars}"}))).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
		})
		Expect(says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)).To(ContainSubstring("global.time_zone"))
	})
})
