package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// The chart renders some settings with which GitLab cannot run. For object storage, Rails needs "provider: ..." and the
// registry "s3: ...", so they cannot share a key. Here the connection of Rails is the key "password" of the Secret
// "storage".
var _ = Describe("A setting that GitLab refuses", func() {
	It("is a warning in a Secret, is refused in the values, and stops no repair", func(ctx context.Context) {
		gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := minimalCore(namespace, "10.4.0")
			// Avoids the warning of a missing route.
			core.Annotations = map[string]string{gitlabchart.AnnotationExternalRoutes: "http,ssh"}
			return core
		})
		gitlab.createServerSecrets(ctx)

		By("warning of a storage connection in the registry's format, without revealing it")
		gitlab.patchSecret(ctx, "storage", "stringData: {password: 's3: {secretkey: hunter2}'}")
		core := gitlab.reconcile(ctx)
		message := expectTrue(core, v2alpha1.ConditionConfigWarning, "SecretFormat")
		Expect(message).To(ContainSubstring("spec.objectStorage.connectionSecretRef"))
		Expect(message).NotTo(ContainSubstring("hunter2"))

		By("dropping the warning once the Secret is corrected")
		gitlab.patchSecret(ctx, "storage", "stringData: {password: 'provider: AWS'}")
		core = gitlab.reconcile(ctx)
		expectNoCondition(core, v2alpha1.ConditionConfigWarning)

		By("refusing values that give the registry the same key, and still re-creating a deleted Deployment")
		gitlab.setValues(ctx, "registry: {enabled: true, storage: {secret: storage, key: password}}")
		mustDelete(ctx, gitlab.webservice(ctx))
		core = gitlab.reconcile(ctx)
		message = expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("same Secret key"))
		gitlab.expectPresent(ctx, &appsv1.Deployment{}, webservice)
	})

	It("is held when it newly comes through valuesFrom", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustCreate(ctx, gitlab.newConfigMap("more", map[string]string{"values.yaml": "global: {time_zone: Mars}"}))
		gitlab.takeValuesFromConfigMap(ctx, "more")

		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("global.time_zone"))
	})
})
