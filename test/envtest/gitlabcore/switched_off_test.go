package gitlabcore_test

import (
	"context"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The version record keeps the bucket of a feature that is switched off, and the stored spec does not render it.
var _ = Describe("Object storage that is switched off, and on again", func() {
	const (
		onWithOwnBucket     = "global: {appConfig: {object_store: null, lfs: {enabled: true, bucket: my-lfs}}}"
		onWithDefaultBucket = "global: {appConfig: {object_store: null, lfs: null}}"
		off                 = `
global:
  appConfig:
    object_store: {enabled: false}
    lfs: {enabled: false}
    artifacts: {enabled: false}
    packages: {enabled: false}
    uploads: {connection: {secret: storage}}
`
	)

	var gitlab *instance

	BeforeEach(func(ctx context.Context) {
		gitlab = newInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, onWithOwnBucket)
		gitlab.install(ctx)
		gitlab.setValues(ctx, off)
		gitlab.reconcileAndStartPods(ctx)
		expectReady(gitlab.reconcile(ctx))
	})

	It("is admitted and applied with its recorded bucket", func(ctx context.Context) {
		Expect(gitlab.editAndListDataDetached(ctx, onWithOwnBucket)).To(BeEmpty())

		gitlab.reconcileAndStartPods(ctx)
		expectReady(gitlab.reconcile(ctx))
	})

	It("is refused with another bucket by the webhook and the reconciler alike", func(ctx context.Context) {
		stored := gitlab.read(ctx)
		gitlab.setValues(ctx, onWithDefaultBucket)

		By("refusing the edit without showing the recorded bucket, which may have come from a Secret")
		findings := gitlab.webhookFindings(ctx, gitlab.read(ctx), stored)
		refusal := And(HaveField("Severity", "error"), HaveField("Code", "DataDetached"))
		Expect(findings).To(ContainElement(And(refusal, HaveField("Message", MatchRegexp(`change: bucket\b`)))))
		Expect(findings).NotTo(ContainElement(HaveField("Message", ContainSubstring("my-lfs"))))

		By("admitting the edit with the short value from the refusal")
		gitlab.acceptDataChange(ctx, "bucket")
		Expect(gitlab.webhookFindings(ctx, gitlab.read(ctx), stored)).NotTo(ContainElement(refusal))

		By("applying the edit with the full value from the status")
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
		gitlab.acceptDataChange(ctx, regexp.MustCompile(`bucket\.\w+`).FindString(message))
		gitlab.reconcileAndStartPods(ctx)
		expectReady(gitlab.reconcile(ctx))
	})
})
