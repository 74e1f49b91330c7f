package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Each spec starts with a Ready Robot whose second supplied value is in effect, and a backup that has the first.
var _ = Describe("On any Harbor, a supplied token", func() {
	const (
		earlier = "Given-token-1"
		current = "Given-token-2"
		next    = "Given-token-3"
		fields  = `"name":"ci","secretRef":{"name":"ci-secret"},"pullSecret":"pull",` + fromMine
	)
	var (
		env           *robotStage
		restoreHarbor func()
	)

	// expectStaysRevoked checks the Robot now and after a minute, and then follows its advice.
	expectStaysRevoked := func(ctx context.Context) {
		GinkgoHelper()

		for range 2 {
			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonTokenRefused)
			env.passTime(ctx, time.Minute)
		}
		env.expectRefused(ctx, current)
		Expect(readyMessage(env.ci)).To(ContainSubstring("put a new value into Secret mine"))
		Expect(env.drainEvents() + asJSON(env.ci.Status)).NotTo(ContainSubstring("Given-token"))

		env.supply(ctx, next)
		env.reconcileToReady(ctx, env.ci)
		Expect(env.working(ctx, earlier, current, next)).To(ConsistOf(next))
		expectNoCondition(env.ci, v1alpha1.ConditionTokenUnavailable)
	}

	BeforeEach(func(ctx context.Context) {
		env = openRobotStage(ctx)
		env.supply(ctx, earlier)
		env.createReadyRobot(ctx, fields)
		restoreHarbor = env.backUpHarbor(context.WithoutCancel(ctx)) // The restore runs after this node has ended.

		env.supply(ctx, current)
		env.reconcileToReady(ctx, env.ci)
		env.drainEvents()
	})

	It("stays revoked after a person refreshed the account's secret", Label("guard"), func(ctx context.Context) {
		env.revokeInHarbor(ctx)

		expectStaysRevoked(ctx)
	})

	DescribeTable("stays revoked", func(ctx context.Context, isNoticed bool, then func(context.Context)) {
		env.revokeInHarbor(ctx)
		if isNoticed {
			env.noticeRefusal(ctx)
		}

		then(ctx)

		expectStaysRevoked(ctx)
	},
		Entry("after an edit of the Robot", false, func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"description":"pulls","duration":30`)
		}),
		Entry("after the Robot's Secret is deleted", false, func(ctx context.Context) {
			requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("ci-secret")})
		}),
		Entry("after a rename", false, func(ctx context.Context) {
			old := env.ci
			env.ci = env.systemRobot("renamed", fields)
			create(ctx, env.ci)
			env.deleteAndExpectGone(ctx, old)
		}),
		Entry("after a rename that also renames its Secret", true, func(ctx context.Context) {
			old := env.ci
			env.ci = env.systemRobot("renamed", `"name":"ci",`+fromMine)
			create(ctx, env.ci)
			env.deleteAndExpectGone(ctx, old)
		}),
		Entry("after a revert of the new value", true, func(ctx context.Context) {
			env.supply(ctx, "Given-token-4")
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, current)
		}),
		Entry("after a revert of a new value that came before the check", false, func(ctx context.Context) {
			env.supply(ctx, "Given-token-4")
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, current)
		}),
		Entry("after a revert of a new value that came without the Robot's Secret", false, func(ctx context.Context) {
			requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("ci-secret")})
			env.supply(ctx, "Given-token-4")
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, current)
		}),
		Entry("after a revert of a new value that came while it was disabled", false, func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true`)
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, "Given-token-4")
			env.reconcileToReady(ctx, env.ci)
			patchSpec(ctx, env.ci, `"disable":false`)
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, current)
		}),
		Entry("after a revert of a new value that came with another Secret", false, func(ctx context.Context) {
			env.supply(ctx, "Given-token-4")
			patchSpec(ctx, env.ci, `"secretRef":{"name":"other"}`)
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, current)
			patchSpec(ctx, env.ci, `"secretRef":{"name":"ci-secret"}`)
		}),
		Entry("after tokenFrom is removed and added again", false, func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"tokenFrom":null`)
			env.noticeRefusal(ctx)
			patchSpec(ctx, env.ci, fromMine)
		}),
		Entry("after a revert for a disabled account without a record", false, func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true`)
			patchStatus(ctx, env.ci, `"ownership":{"suppliedToken":null}`)
			env.reconcileToReady(ctx, env.ci)
			env.supply(ctx, "Given-token-4")
			env.reconcileToReady(ctx, env.ci)
			patchSpec(ctx, env.ci, `"disable":false`)
			env.supply(ctx, current)
		}),
		Entry("after a revert of a new value that Harbor did not take", false, func(ctx context.Context) {
			env.supply(ctx, "Given-token-4")
			env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPatch, Status: http.StatusTooManyRequests})
			env.reconcile(ctx, env.ci)
			env.harbor.Heal()
			env.supply(ctx, current)
		}),
		Entry("after a restore of the cluster", true, func(ctx context.Context) {
			deleteWithoutFinalizer(ctx, env.ci)
			env.ci = env.systemRobot("ci", fields)
			create(ctx, env.ci)
		}),
		Entry("if the status has no record of the value", false, func(ctx context.Context) {
			patchStatus(ctx, env.ci, `"ownership":{"suppliedToken":null}`)
		}),
		Entry("after the account was disabled and enabled", true, func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true`)
			env.reconcile(ctx, env.ci)
			patchSpec(ctx, env.ci, `"disable":false`)
		}),
		Entry("after a restore of Harbor", true, func(context.Context) { restoreHarbor() }),
		Entry("after the account is deleted", true, func(context.Context) { env.harbor.Remove("robots") }),
	)

	It("stays revoked if that happens between two attempts to replace it", func(ctx context.Context) {
		env.supply(ctx, "Given-token-4")
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPatch, Status: http.StatusServiceUnavailable})
		env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonHarborUnavailable)
		env.harbor.Heal()

		env.revokeInHarbor(ctx)
		env.reconcileToReady(ctx, env.ci)
		env.supply(ctx, current)

		expectStaysRevoked(ctx)
	})

	It("is tried at each check, and may be set again in Harbor", func(ctx context.Context) {
		env.revokeInHarbor(ctx)
		env.noticeRefusal(ctx)
		patchSpec(ctx, env.ci, `"driftDetectionInterval":"2m"`)
		Expect(env.pass(ctx, "Robot", env.ci)).To(HaveField("RequeueAfter", 2*time.Minute))

		Expect(env.asAdmin().Patch(ctx, "/robots/"+env.ci.GetRemoteID(), fakeharbor.Object{"secret": current}, nil)).
			To(Succeed())

		env.reconcileWithoutWrites(ctx, env.ci)
		expectNoCondition(env.ci, v1alpha1.ConditionTokenUnavailable)
		Expect(env.drainEvents()).To(MatchRegexp("Warning TokenRestored .*counted as revoked"))

		By("staying Ready while the account is disabled")
		for _, disable := range []string{"true", "false"} {
			patchSpec(ctx, env.ci, `"disable":`+disable)
			env.reconcileToReady(ctx, env.ci)
		}

		By("still not setting it again after it was replaced")
		env.supply(ctx, "Given-token-4")
		env.reconcileToReady(ctx, env.ci)
		env.supply(ctx, current)
		expectStaysRevoked(ctx)
	})

	It("returns to an earlier value that nobody has revoked", func(ctx context.Context) {
		env.supply(ctx, earlier)

		env.reconcileToReady(ctx, env.ci)

		Expect(env.working(ctx, earlier, current)).To(ConsistOf(earlier))
	})

	DescribeTable("returns to a value that is not revoked", func(ctx context.Context, before func(context.Context)) {
		before(ctx)
		env.supply(ctx, next)
		env.reconcileToReady(ctx, env.ci)

		env.supply(ctx, current)
		patchSpec(ctx, env.ci, `"disable":false,"tokenNonce":null,"secretRef":{"name":"ci-secret"},`+fromMine)
		env.reconcileToReady(ctx, env.ci)

		Expect(env.working(ctx, current, next)).To(ConsistOf(current))
	},
		Entry("after the Robot's Secret is deleted", func(ctx context.Context) {
			requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("ci-secret")})
		}),
		Entry("and that was replaced while the account was disabled", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true`)
			env.reconcileToReady(ctx, env.ci)
		}),
		Entry("after the account was disabled while the Robot waited", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true,"tokenFrom":{"name":"missing"}`)
			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonDependencyNotReady)
			patchSpec(ctx, env.ci, fromMine)
		}),
		Entry("after the account was disabled without tokenFrom", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"disable":true,"tokenFrom":null`)
			env.reconcileToReady(ctx, env.ci)
			patchSpec(ctx, env.ci, fromMine)
		}),
		Entry("and that was replaced together with the Robot's Secret", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"secretRef":{"name":"other"}`)
		}),
		Entry("and that was replaced by generated tokens", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"tokenFrom":null,"tokenNonce":"1"`)
			env.reconcileToReady(ctx, env.ci)
			requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("ci-secret")})
		}),
	)

	It("is replaced by a generated token once tokenFrom is removed", func(ctx context.Context) {
		env.revokeInHarbor(ctx)
		env.noticeRefusal(ctx)

		patchSpec(ctx, env.ci, `"tokenFrom":null`)
		env.noticeRefusal(ctx)

		Expect(env.working(ctx, current, env.token(ctx))).To(ConsistOf(Not(Equal(current))))
	})

	DescribeTable("is set again with a warning", func(ctx context.Context, cause func(context.Context)) {
		cause(ctx)

		env.reconcileToReady(ctx, env.ci)

		Expect(env.working(ctx, earlier, current)).To(ConsistOf(current))
		Expect(env.drainEvents()).To(MatchRegexp("Warning TokenRestored .*put a new value into Secret mine"))
		env.reconcileWithoutWrites(ctx, env.ci)
	},
		Entry("after a restore of Harbor", Label("guard"), func(context.Context) { restoreHarbor() }),
		Entry("after a restore of Harbor that also takes an edit back", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"description":"pulls"`)
			env.reconcileToReady(ctx, env.ci)
			restoreHarbor()
		}),
		Entry("after such a restore, at the second attempt", func(ctx context.Context) {
			patchSpec(ctx, env.ci, `"description":"pulls"`)
			env.reconcileToReady(ctx, env.ci)
			restoreHarbor()
			env.harbor.Fail(fakeharbor.Fault{Path: "/permissions", Status: http.StatusServiceUnavailable})
			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonHarborUnavailable)
			env.harbor.Heal()
		}),
		Entry("after the revert of a new value whose answer was lost", func(ctx context.Context) {
			env.supply(ctx, next)
			env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPatch, Status: http.StatusGatewayTimeout, After: true})
			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonHarborUnavailable)
			env.harbor.Heal()
			env.supply(ctx, current)
		}),
		Entry("after a restore of both Harbor and the cluster", func(ctx context.Context) {
			restoreHarbor()
			requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("ci-secret")})
			deleteWithoutFinalizer(ctx, env.ci)
			env.ci = env.systemRobot("ci", fields)
			create(ctx, env.ci)
		}),
		Entry("after the account is deleted", func(context.Context) { env.harbor.Remove("robots") }),
		Entry("after the account is deleted, at the second attempt", func(ctx context.Context) {
			env.harbor.Remove("robots")
			env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPatch, Status: http.StatusBadGateway, Times: 1})
			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonHarborUnavailable)
		}),
	)

	DescribeTable("is not written in an outage", func(ctx context.Context, begin func()) {
		begin()
		env.expectNoWrites(func() { env.noticeRefusal(ctx) })

		env.harbor.Heal()
		env.failingLogins.Store(0)

		env.reconcileWithoutWrites(ctx, env.ci)
		env.expectAccepted(ctx, current)
	},
		Entry("of the logins", func() { env.failingLogins.Store(100) }),
		Entry("of Harbor", func() { env.harbor.Fail(fakeharbor.Fault{Status: http.StatusServiceUnavailable}) }),
	)
})

// revokeInHarbor refreshes the secret of the account, as a person does after a leak.
func (s *robotStage) revokeInHarbor(ctx context.Context) {
	GinkgoHelper()

	Expect(s.asAdmin().Patch(ctx, "/robots/"+s.ci.GetRemoteID(), struct{}{}, nil)).To(Succeed())
}

// noticeRefusal reconciles the Robot twice, so far apart that a refusal of its token counts as lasting.
func (s *robotStage) noticeRefusal(ctx context.Context) {
	GinkgoHelper()

	s.reconcile(ctx, s.ci)
	s.passTime(ctx, time.Minute)
	s.reconcile(ctx, s.ci)
}
