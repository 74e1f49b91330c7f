package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// An upgrade that has begun cannot be canceled, so it does not begin if its pods could not start. It has begun
// once LastAttemptedVersion is its chart. The missing Secret is "partner", whose key tls.key signs email.
var _ = Describe("An upgrade while webservice needs a missing Secret", func() {
	const valuesDroppingTheMount = "global: {email: null}"

	var gitlab *instance
	BeforeEach(func(ctx context.Context) {
		gitlab = runningInstance(ctx, "10.4.0")
	})

	It("waits even if it is a patch, can be canceled, and begins once the Secret exists", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.reconcile(ctx)
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.expectUpgradeToWaitForSecret(ctx)
		expectFalse(gitlab.read(ctx), v2alpha1.ConditionUpgradeable, v2alpha1.ReasonInstanceUnhealthy)

		By("still waiting after a restart of the operator")
		gitlab.restartOperator()
		gitlab.expectUpgradeToWaitForSecret(ctx)

		By("canceling the upgrade")
		gitlab.setVersion(ctx, "10.4.0")
		core := gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade).To(BeNil())

		By("asking again, and creating the Secret")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcile(ctx)
		gitlab.createPartnerSecret(ctx, "tls.key")
		core = gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
	})

	It("waits if the mount comes with the version, until an edit drops it", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.expectUpgradeToWaitForSecret(ctx)

		gitlab.setValues(ctx, valuesDroppingTheMount)
		core := gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
	})

	It("begins if the edit that asks for it also drops the mount", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret partner does not exist"))

		gitlab.setValues(ctx, valuesDroppingTheMount)
		gitlab.setVersion(ctx, "10.4.1")
		core := gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
	})

	It("waits if the edit that asks for it changes other values", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.reconcile(ctx)

		gitlab.setValues(ctx, "global: {time_zone: Europe/Berlin}")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.expectUpgradeToWaitForSecret(ctx)
	})

	// OpenShift creates the Secret that this annotation names, but only once the Service is applied.
	It("begins if it brings the source of the Secret", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.setValues(ctx, `
extraResources:
  - apiVersion: v1
    kind: Service
    metadata:
      name: signed
      annotations:
        service.beta.openshift.io/serving-cert-secret-name: partner
    spec: {ports: [{port: 443}]}
`)
		gitlab.setVersion(ctx, "10.4.1")
		core := gitlab.reconcile(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})

	It("begins with the annotation that the message names", func(ctx context.Context) {
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.setVersion(ctx, "10.4.1")
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonMountedSecretMissing)
		Expect(message).To(ContainSubstring(v2alpha1.AnnotationIgnoreHealth + "=10.4.1/Preflight"))

		gitlab.annotate(ctx, v2alpha1.AnnotationIgnoreHealth, "10.4.1/Preflight")
		core = gitlab.reconcile(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})
})

// expectUpgradeToWaitForSecret reconciles a few times, and expects that the upgrade has not begun.
func (i *instance) expectUpgradeToWaitForSecret(ctx context.Context) {
	GinkgoHelper()
	const chancesToBegin = 3
	for range chancesToBegin {
		core := i.reconcile(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal(i.read(ctx).Status.Version))
		i.startPods(ctx)
	}
	Expect(i.allJobs(ctx)).NotTo(ContainElement(HaveField("Labels", HaveKey(upgrade.LabelStep))))
	message := i.reconcileAndExpectMissingMount(ctx)
	Expect(message).To(HavePrefix("Secret partner does not exist"))
}
