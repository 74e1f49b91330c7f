package harbor_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, deleting a retention policy", func() {
	const idPath = "/metadatas/retention_id"

	var (
		s          *stage
		policy     *v1alpha1.RetentionPolicy
		policyPath string
	)

	newPolicy := func() *v1alpha1.RetentionPolicy {
		return s.samples()["RetentionPolicy"].object.(*v1alpha1.RetentionPolicy)
	}
	retentionID := func(ctx context.Context) string {
		var project struct{ Metadata map[string]string }
		Expect(s.asAdmin().Get(ctx, "/projects/alpha", &project)).To(Succeed())

		return project.Metadata["retention_id"]
	}
	needStaleID := func(ctx context.Context) {
		if retentionID(ctx) == "" {
			Skip("a stale retention_id needs a Harbor before 2.14")
		}
	}
	deleteInHarbor := func(ctx context.Context) {
		Expect(s.asAdmin().Delete(ctx, policyPath)).To(Succeed())
		needStaleID(ctx)
	}
	expectBlocked := func(ctx context.Context) {
		GinkgoHelper()

		id := policy.GetRemoteID()
		Expect(s.step(ctx, policy)).To(Equal(v1alpha1.ReasonDeletionBlocked))
		Expect(reload(ctx, policy)).To(BeTrue())
		Expect(policy.GetRemoteID()).To(Equal(id))
		Expect(retentionID(ctx)).NotTo(BeEmpty())
	}
	expectFinished := func(ctx context.Context) {
		GinkgoHelper()

		s.harbor.Heal()
		s.restart()
		s.discard(ctx, policy)
		Expect(retentionID(ctx)).To(BeEmpty())
		Expect(s.asAdmin().Delete(ctx, policyPath)).To(MatchError(ContainSubstring("no such Retention policy")))

		s.establish(ctx, newPolicy())
	}

	BeforeEach(func(ctx context.Context) {
		s, _ = begin(ctx, "RetentionPolicy")
		s.harbor.SetVersion(fakeharbor.Release212)

		policy = newPolicy()
		s.establish(ctx, policy)
		policyPath = fmt.Sprintf("/retentions/%d", policy.Status.HarborRetentionID)
	})

	It("lets the project get another policy", expectFinished)

	It("finishes if only the id was left", func(ctx context.Context) {
		deleteInHarbor(ctx)
		expectFinished(ctx)
	})

	DescribeTable("waits while the id cannot be removed", func(ctx context.Context, status int, message string) {
		s.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: status})
		Expect(w.Live.Delete(ctx, policy)).To(Succeed())
		s.step(ctx, policy)
		needStaleID(ctx)

		expectBlocked(ctx)
		Expect(conditionOf(policy, "Ready").Message).To(ContainSubstring(message))
		Expect(s.harbor.Objects("retentions")).To(BeEmpty())

		expectFinished(ctx)
	},
		Entry("in an outage", http.StatusBadGateway, "remove the id of the deleted policy"),
		Entry("without the permission", http.StatusForbidden, "needs the permission to delete project metadata"),
	)

	DescribeTable("keeps the id of a policy that still exists", func(ctx context.Context, faults ...fakeharbor.Fault) {
		for _, fault := range faults {
			fault.Path = policyPath + fault.Path
			s.harbor.Fail(fault)
		}

		Expect(w.Live.Delete(ctx, policy)).To(Succeed())
		expectBlocked(ctx)
		expectFinished(ctx)
	},
		Entry("when the request fails", fakeharbor.Fault{Method: http.MethodDelete, Status: http.StatusBadGateway}),
		Entry("when a proxy answers", fakeharbor.Fault{Method: http.MethodDelete, Status: http.StatusOK, Proxy: true}),
		Entry("when it cannot be read", fakeharbor.Fault{Status: http.StatusInternalServerError}),
		Entry("when the database fails",
			fakeharbor.Fault{Status: http.StatusInternalServerError},
			fakeharbor.Fault{Path: "/executions", Status: http.StatusBadRequest}),
	)

	It("removes nothing with Orphan", func(ctx context.Context) {
		patch(ctx, policy, `{"spec":{"deletionPolicy":"Orphan"}}`)
		deleteInHarbor(ctx)

		s.readsOnly(func() { s.discard(ctx, policy) })
	})

	It("leaves the policy that replaced it", func(ctx context.Context) {
		replacement := s.harbor.Objects("retentions")[0]
		deleteInHarbor(ctx)
		Expect(s.asAdmin().Delete(ctx, "/projects/alpha"+idPath)).To(Succeed())

		id, err := s.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or",
			"scope":     replacement["scope"],
			"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		}, nil)
		Expect(err).NotTo(HaveOccurred())

		s.readsOnly(func() { s.discard(ctx, policy) })
		Expect(retentionID(ctx)).To(Equal(id))
	})

	It("is reverted if the resource still exists", func(ctx context.Context) {
		deleteInHarbor(ctx)

		s.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: http.StatusBadGateway})
		Expect(s.step(ctx, policy)).To(Equal(v1alpha1.ReasonHarborUnavailable))

		s.harbor.Heal()
		s.ready(ctx, "RetentionPolicy", policy)
		Expect(s.harbor.Objects("retentions")).To(HaveLen(1))
	})

	It("does not disturb an import", func(ctx context.Context) {
		deleteInHarbor(ctx)

		result, _, imported := s.runImport(ctx, "", "alpha")
		Expect(result.Omitted).To(BeEmpty())
		Expect(imported).To(ContainElement("Project/alpha"))
		Expect(imported).NotTo(ContainElement(HavePrefix("RetentionPolicy/")))
	})

	It("names the id that another client left, with a cure that works", func(ctx context.Context) {
		patch(ctx, policy, `{"spec":{"deletionPolicy":"Orphan"}}`)
		s.discard(ctx, policy)
		deleteInHarbor(ctx)

		next := newPolicy()
		s.readsOnly(func() { Expect(s.attempt(ctx, next)).To(Equal(v1alpha1.ReasonConflict)) })

		cause, cure, _ := strings.Cut(conditionOf(next, "Ready").Message, "DELETE "+fakeharbor.Prefix)
		Expect(cause).To(ContainSubstring(`project "alpha" still has retention_id %s`, retentionID(ctx)))

		Expect(s.asAdmin().Delete(ctx, cure)).To(Succeed())
		s.ready(ctx, "RetentionPolicy", next)
	})
})

var _ = It("On Harbor 2.15, deleting a retention policy needs no permission on metadata", func(ctx context.Context) {
	s, it := begin(ctx, "RetentionPolicy")
	s.harbor.SetVersion(fakeharbor.Release215)
	s.skipBefore("2.14.0", "deleting a policy with its retention_id")
	s.establish(ctx, it.object)

	s.harbor.Fail(fakeharbor.Fault{Path: "/metadatas/retention_id", Status: http.StatusForbidden})
	s.discard(ctx, it.object)
})
