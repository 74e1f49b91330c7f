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

// Before 2.14, Harbor leaves the id of a deleted policy in the project's metadata, where it blocks the next policy.
// The operator therefore removes that id too.
var _ = Describe("On any Harbor, deleting a retention policy", func() {
	const idPath = "/metadatas/retention_id"

	var (
		env        *stage
		policy     *v1alpha1.RetentionPolicy
		policyPath string
	)

	newPolicy := func() *v1alpha1.RetentionPolicy {
		return env.sampleResource("RetentionPolicy").(*v1alpha1.RetentionPolicy)
	}

	// retentionID returns the id in the project's metadata.
	retentionID := func(ctx context.Context) string {
		var project struct{ Metadata map[string]string }
		Expect(env.asAdmin().Get(ctx, "/projects/alpha", &project)).To(Succeed())

		return project.Metadata["retention_id"]
	}

	skipUnlessIDIsLeft := func(ctx context.Context) {
		if retentionID(ctx) == "" {
			Skip("a stale retention_id needs a Harbor before 2.14")
		}
	}

	// deleteInHarbor deletes the policy as a person would, which leaves its id behind.
	deleteInHarbor := func(ctx context.Context) {
		Expect(env.asAdmin().Delete(ctx, policyPath)).To(Succeed())
		skipUnlessIDIsLeft(ctx)
	}

	// expectBlocked expects a reconcile to keep both the resource and the id.
	expectBlocked := func(ctx context.Context) {
		GinkgoHelper()

		id := policy.GetRemoteID()
		env.expectReason(ctx, policy, v1alpha1.ReasonDeletionBlocked)
		Expect(reload(ctx, policy)).To(BeTrue(), "the resource still exists")
		Expect(policy.GetRemoteID()).To(Equal(id))
		Expect(retentionID(ctx)).NotTo(BeEmpty())
	}

	// expectDeletionFinishes ends all faults, and expects the policy and its id to go and a new policy to work.
	expectDeletionFinishes := func(ctx context.Context) {
		GinkgoHelper()

		env.harbor.Heal()
		env.restart()
		env.deleteAndExpectGone(ctx, policy)
		Expect(retentionID(ctx)).To(BeEmpty())
		Expect(env.asAdmin().Delete(ctx, policyPath)).To(MatchError(ContainSubstring("no such Retention policy")))

		env.createReady(ctx, newPolicy())
	}

	BeforeEach(func(ctx context.Context) {
		env, _ = begin(ctx, "RetentionPolicy")
		env.harbor.SetVersion(fakeharbor.Release212)

		policy = newPolicy()
		env.createReady(ctx, policy)
		policyPath = fmt.Sprintf("/retentions/%d", policy.Status.HarborRetentionID)
	})

	It("lets the project get another policy", expectDeletionFinishes)

	It("finishes if only the id was left", func(ctx context.Context) {
		deleteInHarbor(ctx)
		expectDeletionFinishes(ctx)
	})

	DescribeTable("waits while the id cannot be removed", func(ctx context.Context, status int, wantMessage string) {
		env.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: status})
		requestDeletion(ctx, policy)
		env.reconcile(ctx, policy)
		skipUnlessIDIsLeft(ctx)

		expectBlocked(ctx)
		Expect(readyMessage(policy)).To(ContainSubstring(wantMessage))
		Expect(env.harbor.Objects("retentions")).To(BeEmpty())

		expectDeletionFinishes(ctx)
	},
		Entry("in an outage", http.StatusBadGateway, "remove the id of the deleted policy"),
		Entry("without the permission", http.StatusForbidden, "needs the permission to delete project metadata"),
	)

	DescribeTable("keeps the id of a policy that still exists", func(ctx context.Context, faults ...fakeharbor.Fault) {
		for _, fault := range faults {
			fault.Path = policyPath + fault.Path
			env.harbor.Fail(fault)
		}

		requestDeletion(ctx, policy)
		expectBlocked(ctx)
		expectDeletionFinishes(ctx)
	},
		Entry("when the request fails", fakeharbor.Fault{Method: http.MethodDelete, Status: http.StatusBadGateway}),
		Entry("when a proxy answers", fakeharbor.Fault{Method: http.MethodDelete, Status: http.StatusOK, Proxy: true}),
		Entry("when it cannot be read", fakeharbor.Fault{Status: http.StatusInternalServerError}),
		Entry("when the database fails",
			fakeharbor.Fault{Status: http.StatusInternalServerError},
			fakeharbor.Fault{Path: "/executions", Status: http.StatusBadRequest}),
	)

	It("removes nothing with Orphan", func(ctx context.Context) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		deleteInHarbor(ctx)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
	})

	It("leaves the policy that replaced it", func(ctx context.Context) {
		replacement := env.harbor.Objects("retentions")[0]
		deleteInHarbor(ctx)
		Expect(env.asAdmin().Delete(ctx, "/projects/alpha"+idPath)).To(Succeed())

		id, err := env.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or",
			"scope":     replacement["scope"],
			"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		}, nil)
		Expect(err).NotTo(HaveOccurred())

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
		Expect(retentionID(ctx)).To(Equal(id))
	})

	It("is reverted if the resource still exists", func(ctx context.Context) {
		deleteInHarbor(ctx)

		env.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: http.StatusBadGateway})
		env.expectReason(ctx, policy, v1alpha1.ReasonHarborUnavailable)

		env.harbor.Heal()
		env.expectReady(ctx, policy)
		Expect(env.harbor.Objects("retentions")).To(HaveLen(1))
	})

	It("does not disturb an import", func(ctx context.Context) {
		deleteInHarbor(ctx)

		result, _, imported := env.runImport(ctx, "", "alpha")
		Expect(result.Omitted).To(BeEmpty())
		Expect(imported).To(ContainElement("Project/alpha"))
		Expect(imported).NotTo(ContainElement(HavePrefix("RetentionPolicy/")))
	})

	It("names the id that another client left, with a cure that works", func(ctx context.Context) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		deleteInHarbor(ctx)

		next := newPolicy()
		env.expectNoWrites(func() { env.createExpectingReason(ctx, next, v1alpha1.ReasonConflict) })

		cause, cure, _ := strings.Cut(readyMessage(next), "DELETE "+fakeharbor.Prefix)
		Expect(cause).To(ContainSubstring(`project "alpha" still has retention_id %s`, retentionID(ctx)))

		Expect(env.asAdmin().Delete(ctx, cure)).To(Succeed())
		env.expectReady(ctx, next)
	})
})

var _ = It("On Harbor 2.15, deleting a retention policy needs no rights on metadata", func(ctx context.Context) {
	env, fixture := begin(ctx, "RetentionPolicy")
	env.harbor.SetVersion(fakeharbor.Release215)
	env.skipBefore("2.14.0", "deleting a policy with its retention_id")
	env.createReady(ctx, fixture.object)

	env.harbor.Fail(fakeharbor.Fault{Path: "/metadatas/retention_id", Status: http.StatusForbidden})
	env.deleteAndExpectGone(ctx, fixture.object)
})
