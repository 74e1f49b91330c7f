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

var _ = Describe("Reading back a retention policy", func() {
	const nightly = "0 0 0 * * *"

	var (
		s          *stage
		policy     *v1alpha1.RetentionPolicy
		policyPath string
	)

	loseNextUpdate := func() {
		s.harbor.Fail(fakeharbor.Fault{
			Method: http.MethodPut, Path: policyPath, Times: 1, Status: http.StatusOK, Proxy: true,
		})
	}

	BeforeEach(func(ctx context.Context) {
		s = simulating(ctx, fakeharbor.Release212)
		policy = s.samples()["RetentionPolicy"].object.(*v1alpha1.RetentionPolicy)
		policy.Spec.Trigger = &v1alpha1.RetentionTrigger{Settings: v1alpha1.RetentionSettings{Cron: nightly}}

		s.establish(ctx, s.project().object, policy)
		policyPath = fmt.Sprintf("/retentions/%d", policy.Status.HarborRetentionID)
	})

	It("shows the schedule that stays armed after a lost update", func(ctx context.Context) {
		loseNextUpdate()
		patch(ctx, policy, `{"spec":{"trigger":null}}`)

		for range 2 {
			Expect(s.notStored(ctx, policy)).To(ContainSubstring("spec.trigger"))
			Expect(policy.Status.Schedule).To(Equal(nightly))
		}
	})

	It("corrects later drift in a field that was not stored", func(ctx context.Context) {
		loseNextUpdate()
		patch(ctx, policy, `{"spec":{"rules":[{"template":"latestPushedK","params":{"latestPushedK":20}}]}}`)
		Expect(s.notStored(ctx, policy)).To(ContainSubstring("spec.rules"))
		s.readsOnly(func() { s.notStored(ctx, policy) })

		s.harbor.Change("retentions", s.samples()["RetentionPolicy"].drift)
		s.ready(ctx, "RetentionPolicy", policy)
	})

	It("does not take a 500 for its deletion after the project lost its id", func(ctx context.Context) {
		Expect(s.asAdmin().Delete(ctx, "/projects/alpha/metadatas/retention_id")).To(Succeed())
		s.harbor.Fail(fakeharbor.Fault{Path: policyPath, Status: http.StatusInternalServerError})

		Expect(w.Live.Delete(ctx, policy)).To(Succeed())
		Expect(s.step(ctx, policy)).To(Equal(v1alpha1.ReasonDeletionBlocked))

		s.harbor.Heal()
		s.discard(ctx, policy)
		Expect(s.harbor.Objects("retentions")).To(BeEmpty())
	})
})

var _ = It("Reading back accepts that content trust is always off in a proxy cache", func(ctx context.Context) {
	s := simulating(ctx, fakeharbor.Release215)
	s.harbor.Drop("metadata.enable_content_trust")

	const fields = `"registryRef":{"name":"upstream"},"metadata":{"enable_content_trust":"false"}`
	project := withSpec(s.project().object, fields)
	s.establish(ctx, s.registry().object, project)
	s.untouched(ctx, project)

	patch(ctx, project, `{"spec":{"metadata":{"enable_content_trust":"true"}}}`)
	Expect(s.notStored(ctx, project)).To(ContainSubstring("spec.metadata.enable_content_trust; no version of Harbor"))

	s.followAdvice(ctx, project, `"metadata":{"enable_content_trust":null}`)
})

var _ = It("Reading back is Ready once the CA that Harbor ignores has left the spec", func(ctx context.Context) {
	s := simulating(ctx, fakeharbor.Release212)
	registry := withSpec(s.registry().object, `"caCertificateRef":{"name":"harbor","key":"access_secret"}`)
	Expect(s.attempt(ctx, registry)).To(Equal(v1alpha1.ReasonFieldsNotStored))

	By("serving a proxy cache meanwhile")
	s.establish(ctx, withSpec(s.project().object, `"registryRef":{"name":"upstream"}`))

	patch(ctx, registry, `{"spec":{"caCertificateRef":null}}`)
	s.ready(ctx, "Registry", registry)
	s.untouched(ctx, registry)
})
