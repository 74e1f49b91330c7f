package harbor_test

import (
	"context"
	"fmt"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The operator reads an object back after each write, and reports FieldsNotStored if Harbor has not kept a field.
var _ = Describe("Reading back a retention policy", func() {
	const nightly = "0 0 0 * * *"

	var (
		env        *stage
		policy     *v1alpha1.RetentionPolicy
		policyPath string
	)

	// loseNextUpdate lets a proxy answer 200 to the next update, which never reaches Harbor.
	loseNextUpdate := func() {
		env.harbor.Fail(fakeharbor.Fault{
			Method: http.MethodPut, Path: policyPath, Times: 1, Status: http.StatusOK, Proxy: true,
		})
	}

	BeforeEach(func(ctx context.Context) {
		env = openSimulated(ctx, fakeharbor.Release212)
		policy = env.sampleResource("RetentionPolicy").(*v1alpha1.RetentionPolicy)
		policy.Spec.Trigger = &v1alpha1.RetentionTrigger{Settings: v1alpha1.RetentionSettings{Cron: nightly}}

		env.createReady(ctx, env.alphaProject(), policy)
		policyPath = fmt.Sprintf("/retentions/%d", policy.Status.HarborRetentionID)
	})

	It("shows the schedule that stays armed after a lost update", func(ctx context.Context) {
		loseNextUpdate()
		patchSpec(ctx, policy, `"trigger":null`)

		for range 2 { // The first reconcile writes, and the second only remembers the lost write.
			Expect(env.reconcileExpectingNotStored(ctx, policy)).To(ContainSubstring("spec.trigger"))
			Expect(policy.Status.Schedule).To(Equal(nightly))
		}
	})

	It("corrects later drift in a field that was not stored", func(ctx context.Context) {
		loseNextUpdate()
		patchSpec(ctx, policy, `"rules":[{"template":"latestPushedK","params":{"latestPushedK":20}}]`)
		Expect(env.reconcileExpectingNotStored(ctx, policy)).To(ContainSubstring("spec.rules"))
		env.expectNoWrites(func() { env.reconcileExpectingNotStored(ctx, policy) })

		By("writing again after someone has emptied the rules in Harbor")
		env.harbor.Change("retentions", env.samples()["RetentionPolicy"].drift)
		env.reconcileToReady(ctx, policy)
	})

	// A 500 and a project without a retention_id may look like a deleted policy, but this one still exists.
	It("does not take a 500 for its deletion after the project lost its id", func(ctx context.Context) {
		Expect(env.asAdmin().Delete(ctx, "/projects/alpha/metadatas/retention_id")).To(Succeed())
		env.harbor.Fail(fakeharbor.Fault{Path: policyPath, Status: http.StatusInternalServerError})

		requestDeletion(ctx, policy)
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonDeletionBlocked)

		By("deleting the policy once Harbor answers")
		env.harbor.Heal()
		env.deleteAndExpectGone(ctx, policy)
		Expect(env.harbor.Objects("retentions")).To(BeEmpty())
	})
})

var _ = Describe("Reading back", func() {
	It("accepts that content trust is always off in a proxy cache", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release215)
		env.harbor.Drop("metadata.enable_content_trust")

		const fields = `"registryRef":{"name":"upstream"},"metadata":{"enable_content_trust":"false"}`
		project := env.alphaProjectWith(fields)
		env.createReady(ctx, env.upstreamRegistry(), project)
		env.reconcileWithoutWrites(ctx, project)

		By("reporting an attempt to turn it on")
		patchSpec(ctx, project, `"metadata":{"enable_content_trust":"true"}`)
		Expect(env.reconcileExpectingNotStored(ctx, project)).
			To(ContainSubstring("spec.metadata.enable_content_trust; no version of Harbor"))

		env.patchToReady(ctx, project, `"metadata":{"enable_content_trust":null}`)
	})

	It("is Ready once the CA that Harbor ignores has left the spec", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release212)
		registry := withSpec(env.upstreamRegistry(), `"caCertificateRef":{"name":"harbor","key":"access_secret"}`)
		env.createExpectingReason(ctx, registry, v1alpha1.ReasonFieldsNotStored)

		By("serving a proxy cache meanwhile")
		env.createReady(ctx, env.alphaProjectWith(`"registryRef":{"name":"upstream"}`))

		By("removing the CA")
		patchSpec(ctx, registry, `"caCertificateRef":null`)
		env.reconcileToReady(ctx, registry)
		env.reconcileWithoutWrites(ctx, registry)
	})
})
