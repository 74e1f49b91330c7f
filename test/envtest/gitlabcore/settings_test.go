package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// In these specs, pass reconciles once.
var _ = Describe("A setting that GitLab refuses", func() {
	It("is a warning in a Secret, is refused in the values, and stops no repair", func(ctx context.Context) {
		gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := small(namespace)
			// Avoids the warning of a missing route.
			core.Annotations = map[string]string{gitlabchart.AnnotationExternalRoutes: "http,ssh"}
			return core
		})
		gitlab.serverSecrets(ctx)

		By("warning of a storage connection in the registry's format, without revealing it")
		gitlab.patchSecret(ctx, "storage", "stringData: {password: 's3: {secretkey: hunter2}'}")
		core := gitlab.pass(ctx)
		message := expectTrue(core, v2alpha1.ConditionConfigWarning, "SecretFormat")
		Expect(message).To(ContainSubstring("spec.objectStorage.connectionSecretRef"))
		Expect(message).NotTo(ContainSubstring("hunter2"))

		By("dropping the warning once the Secret is corrected")
		gitlab.patchSecret(ctx, "storage", "stringData: {password: 'provider: AWS'}")
		core = gitlab.pass(ctx)
		expectNoCondition(core, v2alpha1.ConditionConfigWarning)

		By("refusing values that give the registry the same key, and still re-creating a deleted Deployment")
		gitlab.setValues(ctx, "registry: {enabled: true, storage: {secret: storage, key: password}}")
		mustDelete(ctx, gitlab.webservice(ctx))
		core = gitlab.pass(ctx)
		message = expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("same Secret key"))
		gitlab.expectPresent(ctx, &appsv1.Deployment{}, webservice)
	})

	It("is held when it newly comes through valuesFrom", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustCreate(ctx, gitlab.newConfigMap("more", map[string]string{"values.yaml": "global: {time_zone: Mars}"}))
		gitlab.takeValuesFromConfigMap(ctx, "more")

		core := gitlab.pass(ctx)
		message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("global.time_zone"))
	})
})
