package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const (
	lfsWithOwnBucket     = "global: {appConfig: {object_store: null, lfs: {enabled: true, bucket: my-lfs}}}"
	lfsWithDefaultBucket = "global: {appConfig: {object_store: null, lfs: null}}"
	objectStorageOff     = `
global:
  appConfig:
    object_store: {enabled: false}
    lfs: {enabled: false}
    artifacts: {enabled: false}
    packages: {enabled: false}
    uploads: {connection: {secret: storage}}
`
)

// The version record keeps the bucket of a feature that is switched off, and the stored spec does not render it.
var _ = Describe("Object storage that is switched off, and on again", func() {
	var gitlab *instance

	BeforeEach(func(ctx context.Context) {
		gitlab = installAndDisableObjectStorage(ctx)
	})

	It("is admitted and applied with its recorded bucket", func(ctx context.Context) {
		Expect(gitlab.editAndListDataDetached(ctx, lfsWithOwnBucket)).To(BeEmpty())

		gitlab.reconcileAndStartPods(ctx)
		expectReady(gitlab.reconcile(ctx))
	})

	It("is refused with another bucket by the webhook and the reconciler alike", func(ctx context.Context) {
		stored := gitlab.read(ctx)
		gitlab.setValues(ctx, lfsWithDefaultBucket)

		By("refusing the edit without showing the recorded bucket, which may have come from a Secret")
		findings := gitlab.webhookFindings(ctx, gitlab.read(ctx), stored)
		refusal := And(HaveField("Severity", "error"), HaveField("Code", "DataDetached"))
		Expect(findings).To(ContainElement(And(refusal, HaveField("Message", MatchRegexp(`change: bucket\b`)))))
		Expect(findings).NotTo(ContainElement(HaveField("Message", ContainSubstring("my-lfs"))))

		By("admitting the edit with the short value from the refusal")
		gitlab.acceptDataChange(ctx, "bucket")
		Expect(gitlab.webhookFindings(ctx, gitlab.read(ctx), stored)).NotTo(ContainElement(refusal))

		By("blocking the edit until it has the full value from the status")
		expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
	})
})

func installAndDisableObjectStorage(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := newInstance(ctx, "10.4.0")
	gitlab.setValues(ctx, lfsWithOwnBucket)
	gitlab.install(ctx)
	gitlab.setValues(ctx, objectStorageOff)
	gitlab.reconcileAndStartPods(ctx)
	expectReady(gitlab.reconcile(ctx))
	return gitlab
}
