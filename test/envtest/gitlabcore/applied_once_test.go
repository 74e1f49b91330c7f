package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("A release is applied once", func() {
	It("for an installation, and once for an edit", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)

		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))

		gitlab.setValues(ctx, "global: {common: {labels: {team: platform}}}")

		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
	})

	It("although the next reconcile has to delete its hooks", func(ctx context.Context) {
		gitlab := appliedAfterHooks(ctx)

		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)
	})

	It("although the first attempt to delete its hooks fails", func(ctx context.Context) {
		gitlab := appliedAfterHooks(ctx)
		loseDeletions := func(_ context.Context, call world.Call, send func() error) error {
			if call.Verb == "delete" {
				return world.ErrNoAnswer
			}
			return send()
		}

		gitlab.reconciler.Engine.Client = world.Through(gitlab.client, loseDeletions)
		gitlab.reconcile(ctx)
		gitlab.expectPresent(ctx, &batchv1.Job{}, secretsJob)

		gitlab.reconciler.Engine.Client = gitlab.client
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)
	})
})

// appliedAfterHooks returns an instance whose last reconcile has found its hooks complete, and has applied the release.
func appliedAfterHooks(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := create(ctx, withHooks)
	gitlab.reconcile(ctx)
	gitlab.completeJob(ctx, secretsJob)

	Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
	gitlab.expectPresent(ctx, &batchv1.Job{}, secretsJob)
	return gitlab
}

// writesOfReconcile reconciles once, and returns the writes of that reconcile, such as "apply instance-gitaly".
func (i *instance) writesOfReconcile(ctx context.Context) []string {
	GinkgoHelper()
	earlier := len(i.counts.Log())
	i.reconcile(ctx)
	return i.counts.Log()[earlier:]
}
