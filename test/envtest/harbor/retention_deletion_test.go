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
// Each spec starts with a Ready policy of the project alpha. The simulator plays Harbor 2.12.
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

	// deleteByHandLeavingID deletes the policy as a person would, which leaves its id behind.
	deleteByHandLeavingID := func(ctx context.Context) {
		Expect(env.asAdmin().Delete(ctx, policyPath)).To(Succeed())
		skipUnlessIDIsLeft(ctx)
	}

	// reconcileExpectingBlocked expects a reconcile to keep both the resource and the id.
	reconcileExpectingBlocked := func(ctx context.Context) {
		GinkgoHelper()

		id := policy.GetRemoteID()
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonDeletionBlocked)
		Expect(reload(ctx, policy)).To(BeTrue(), "the resource still exists")
		Expect(policy.GetRemoteID()).To(Equal(id))
		Expect(retentionID(ctx)).NotTo(BeEmpty())
	}

	// healAndFinishDeletion ends all faults, and expects the policy and its id to go and a new policy to work.
	healAndFinishDeletion := func(ctx context.Context) {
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

	It("lets the project get another policy", healAndFinishDeletion)

	It("finishes if only the id was left", func(ctx context.Context) {
		deleteByHandLeavingID(ctx)
		healAndFinishDeletion(ctx)
	})

	DescribeTable("waits while the id cannot be removed", func(ctx context.Context, status int, wantMessage string) {
		env.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: status})
		requestDeletion(ctx, policy)
		env.reconcile(ctx, policy) // Deletes the policy, and fails to remove its id.
		skipUnlessIDIsLeft(ctx)

		reconcileExpectingBlocked(ctx)
		Expect(readyMessage(policy)).To(ContainSubstring(wantMessage))
		Expect(env.harbor.Objects("retentions")).To(BeEmpty())

		healAndFinishDeletion(ctx)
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
		reconcileExpectingBlocked(ctx)
		healAndFinishDeletion(ctx)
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
		deleteByHandLeavingID(ctx)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
	})

	It("leaves the policy that replaced it", func(ctx context.Context) {
		original := env.harbor.Objects("retentions")[0]
		deleteByHandLeavingID(ctx)
		Expect(env.asAdmin().Delete(ctx, "/projects/alpha"+idPath)).To(Succeed())

		id, err := env.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or",
			"scope":     original["scope"],
			"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		}, nil)
		Expect(err).NotTo(HaveOccurred())

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
		Expect(retentionID(ctx)).To(Equal(id))
	})

	It("is reverted if the resource still exists", func(ctx context.Context) {
		deleteByHandLeavingID(ctx)

		env.harbor.Fail(fakeharbor.Fault{Path: idPath, Status: http.StatusBadGateway})
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonHarborUnavailable)

		By("recreating the policy once the stale id can be removed")
		env.harbor.Heal()
		env.reconcileToReady(ctx, policy)
		Expect(env.harbor.Objects("retentions")).To(HaveLen(1))
	})

	It("does not keep an immutable tag rule from changing", func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		deleteByHandLeavingID(ctx)

		patchSpec(ctx, rule, `"disabled":true`)

		env.reconcileToReady(ctx, rule)
	})

	It("does not disturb an import", func(ctx context.Context) {
		deleteByHandLeavingID(ctx)

		result, _, imported := env.runImport(ctx, noNamespace, "alpha")
		Expect(result.Omitted).To(BeEmpty())
		Expect(imported).To(ContainElement("Project/alpha"))
		Expect(imported).NotTo(ContainElement(HavePrefix("RetentionPolicy/")))
	})

	It("names the id that another client left, with a cure that works", func(ctx context.Context) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		deleteByHandLeavingID(ctx)

		next := newPolicy()
		env.expectNoWrites(func() { env.createExpectingReason(ctx, next, v1alpha1.ReasonConflict) })

		// The message ends with the request that removes the id.
		cause, advisedPath, _ := strings.Cut(readyMessage(next), "DELETE "+fakeharbor.Prefix)
		Expect(cause).To(ContainSubstring(`project "alpha" still has retention_id %s`, retentionID(ctx)))

		Expect(env.asAdmin().Delete(ctx, advisedPath)).To(Succeed())
		env.reconcileToReady(ctx, next)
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
