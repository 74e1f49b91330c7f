package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Each spec starts with an accepted policy that keeps the newest two of ten images. Its acceptRules stays in the spec.
var _ = Describe("On any Harbor, an acceptRules that stays in Git", func() {
	var (
		env      *stage
		policy   *v1alpha1.RetentionPolicy
		accepted string
	)
	newestTwo := retentionSpec(yearly, keepNewest(2))
	newestFifty := retentionSpec(yearly, keepNewest(50))

	expectHeld := func(ctx context.Context) {
		GinkgoHelper()
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld) })
	}

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.createReady(ctx, env.alphaProject())
		env.pushReleasesAndBuilds(ctx)
		policy = env.retentionPolicy(newestTwo)
		accepted = env.createAccepted(ctx, policy)
	})

	It("accepts no return to the same rules, however often", Label("guard"), func(ctx context.Context) {
		for range 2 {
			patchSpec(ctx, policy, newestFifty)
			env.reconcileToReady(ctx, policy)

			patchSpec(ctx, policy, newestTwo)
			expectHeld(ctx)
			Expect(env.runRetention(ctx)).To(BeEmpty())

			env.accept(ctx, policy)
		}

		Expect(env.runRetention(ctx)).To(HaveLen(8))
	})

	It("does not accept the removal of a rule that a person added", Label("guard"), func(ctx context.Context) {
		for range 2 {
			env.harbor.Change("retentions", func(stored fakeharbor.Object) {
				stored["rules"] = asObjects(keepNewest(2), keepTags("v*"))
			})

			expectHeld(ctx)
			Expect(env.runRetention(ctx)).NotTo(ContainElement(HavePrefix("web:v")))

			env.accept(ctx, policy)
		}
	})

	It("does not accept the return of a schedule", func(ctx context.Context) {
		patchSpec(ctx, policy, `"trigger":null`)
		env.reconcileToReady(ctx, policy)

		patchSpec(ctx, policy, newestTwo)

		expectHeld(ctx)
	})

	It("does not accept the same first policy after its run", func(ctx context.Context) {
		Expect(env.runRetention(ctx)).To(HaveLen(8))
		env.deleteAndExpectGone(ctx, policy)
		env.pushBuilds(ctx, 3)

		policy = env.retentionPolicy(newestTwo + "," + accepted)
		create(ctx, policy)

		expectHeld(ctx)
	})

	It("holds while newer images are pushed before the merge", func(ctx context.Context) {
		env.deleteAndExpectGone(ctx, policy)
		planned := env.planOf(ctx, env.retentionPolicy(newestTwo))[0]
		env.pushBuilds(ctx, 3)

		env.createReady(ctx, env.retentionPolicy(newestTwo+","+adviceToAccept(planned.Message)))
	})

	DescribeTable("leaves the policy Ready without a write", func(ctx context.Context, replace replacement) {
		next := env.retentionPolicy(newestTwo + "," + accepted)
		replace(ctx, policy, next)

		env.reconcileWithoutWrites(ctx, next)
	},
		Entry("after a rename", replacement(func(ctx context.Context, old, next lifecycle.Managed) {
			next.SetName("renamed")
			create(ctx, next)
			env.deleteAndExpectGone(ctx, old)
		})),
		Entry("after a restore", replacement(func(ctx context.Context, old, next lifecycle.Managed) {
			deleteWithoutFinalizer(ctx, old)
			create(ctx, next)
		})),
	)

	It("accepts one change of an immutable tag rule, once", Label("guard"), func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)

		used := []string{accepted}
		for range 3 {
			patchSpec(ctx, rule, `"disabled":true`)
			for _, field := range used {
				patchSpec(ctx, policy, field)
				env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
			}

			used = append(used, adviceToAccept(readyMessage(rule)))
			patchSpec(ctx, policy, used[len(used)-1])
			env.reconcileToReady(ctx, rule, policy)

			patchSpec(ctx, rule, `"disabled":false`)
			env.reconcileToReady(ctx, rule)
		}
	})

	DescribeTable("accepts one change of an immutable tag rule whose write fails", func(
		ctx context.Context, isWritten, isRetried bool,
	) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)
		patchSpec(ctx, rule, `"disabled":true`)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)
		patchSpec(ctx, policy, adviceToAccept(readyMessage(rule)))

		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusGatewayTimeout, After: isWritten})
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonHarborUnavailable)
		env.harbor.Heal()
		if isRetried {
			env.reconcileToReady(ctx, rule)
		}

		patchSpec(ctx, rule, `"disabled":false`)
		env.reconcileToReady(ctx, rule)
		patchSpec(ctx, rule, `"disabled":true`)

		env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
	},
		Entry("and is repeated", false, true),
		Entry("after Harbor has stored it", true, true),
		Entry("after Harbor has stored it, and is reverted at once", true, false),
	)

	It("does not accept the same change of an immutable tag rule that was adopted again", func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)

		for range 3 {
			patchSpec(ctx, rule, `"disabled":true`)
			env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
			patchSpec(ctx, policy, adviceToAccept(readyMessage(rule)))
			env.reconcileToReady(ctx, rule)

			patchSpec(ctx, rule, `"disabled":false,"deletionPolicy":"Orphan"`)
			env.reconcileToReady(ctx, rule)
			env.deleteAndExpectGone(ctx, rule)

			rule = env.sampleResource("ImmutableTagRule")
			create(ctx, rule)
			patchSpec(ctx, rule, `"creationPolicy":"Adopt"`)
			env.reconcileToReady(ctx, rule)
		}
	})

	It("comes from a plan for an adopted tag rule only with the rule's status", func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)
		patchSpec(ctx, rule, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, rule)

		next := env.sampleResource("ImmutableTagRule").(*v1alpha1.ImmutableTagRule)
		next.Spec.CreationPolicy = v1alpha1.CreationAdopt
		disabled := next.DeepCopy()
		disabled.Spec.Disabled = true
		Expect(env.planOf(ctx, disabled)[0].Message).To(ContainSubstring("plan with --existing"))

		env.createReady(ctx, next)
		patchSpec(ctx, policy, adviceToAccept(env.planOf(ctx, disabled)[0].Message))
		patchSpec(ctx, next, `"disabled":true`)

		env.reconcileToReady(ctx, next)
	})

	It("does not accept the deletion of an immutable tag rule that was created again", func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)
		planned := env.planPruning(ctx, env.alphaProject(), policy)[0]
		patchSpec(ctx, policy, adviceToAccept(planned.Warnings[0]))
		env.deleteAndExpectGone(ctx, rule)
		Expect(env.harbor.Objects("tagrules")).To(BeEmpty())

		rule = env.sampleResource("ImmutableTagRule")
		env.createReady(ctx, rule)
		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(1))
	})
})

var _ = Describe("On any Harbor, an acceptRules that is copied", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.createReady(ctx, env.alphaProject(), env.namedProject("beta"))
	})

	inBeta := func(fields string) *v1alpha1.RetentionPolicy {
		policy := env.retentionPolicy(fields + `,"projectRef":{"name":"beta"}`)
		policy.SetName("beta")
		return policy
	}

	DescribeTable("accepts nothing in another project", func(ctx context.Context, fields string, hasImages bool) {
		accepted := env.createAccepted(ctx, inBeta(retentionSpec(yearly, keepNewestOf(2, "build-*"))))
		if hasImages {
			env.pushReleasesAndBuilds(ctx)
		}

		policy := env.retentionPolicy(retentionSpec(yearly, keepNewestOf(2, "build-*")) + "," + accepted + fields)

		env.expectNoWrites(func() { env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld) })
	},
		Entry("that has images", Label("guard"), "", true),
		Entry("that is empty", "", false),
		Entry("where a rule matches nothing, within a limit", `,"maxDeletions":10`, true),
	)

	It("accepts nothing in the project of that name on another Harbor", func(ctx context.Context) {
		if usesRealHarbor() {
			Skip("it needs a second Harbor")
		}

		production := open(ctx)
		production.createReady(ctx, production.alphaProject())
		fields := retentionSpec(yearly, keepNewest(2))
		for _, harbor := range []*stage{env, production} {
			harbor.pushReleasesAndBuilds(ctx)
		}
		accepted := env.createAccepted(ctx, env.retentionPolicy(fields))

		copied := production.retentionPolicy(fields + "," + accepted)

		production.createExpectingReason(ctx, copied, v1alpha1.ReasonRetentionHeld)
	})

	It("from the plan of a new project accepts misread rules", func(ctx context.Context) {
		fields := retentionSpec(yearly, keepNewestOf(2, "pr-*")) + `,"projectRef":{"name":"gamma"}`
		planned := env.planOf(ctx, env.namedProject("gamma"), env.retentionPolicy(fields))[1]

		env.createReady(ctx, env.namedProject("gamma"), env.retentionPolicy(fields+","+adviceToAccept(planned.Message)))
	})
})

var _ = Describe("On any Harbor, the acceptance of a rule that matches nothing", func() {
	It("lasts while the limit removes and restores the schedule", func(ctx context.Context) {
		env := open(ctx)
		env.createReady(ctx, env.alphaProject())
		env.pushReleasesAndBuilds(ctx)
		policy := env.retentionPolicy(`"maxDeletions":8,` + retentionSpec(yearly, keepNewest(2), keepTags("lts-*")))
		env.createAccepted(ctx, policy)

		patchSpec(ctx, policy, `"maxDeletions":7`)
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
		patchSpec(ctx, policy, `"maxDeletions":8`)
		env.reconcileToReady(ctx, policy)

		Expect(env.scheduleInHarbor()).To(Equal(yearly))
		expectNoCondition(policy, v1alpha1.ConditionRuleUnmatched)
	})
})

// createAccepted creates a policy that is held, and accepts it. It returns the field acceptRules.
func (s *stage) createAccepted(ctx context.Context, policy *v1alpha1.RetentionPolicy) string {
	GinkgoHelper()

	s.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld)
	return s.accept(ctx, policy)
}

// accept follows the advice of a held policy, and expects it to become Ready. It returns the field acceptRules.
func (s *stage) accept(ctx context.Context, policy *v1alpha1.RetentionPolicy) string {
	GinkgoHelper()

	field := adviceToAccept(readyMessage(policy))
	patchSpec(ctx, policy, field)
	s.reconcileToReady(ctx, policy)
	return field
}

// pushBuilds pushes images that are newer than those of pushReleasesAndBuilds.
func (s *stage) pushBuilds(ctx context.Context, count int) {
	GinkgoHelper()

	var builds []image
	for n := range count {
		age := time.Hour - time.Duration(n)*time.Minute
		builds = append(builds, image{repository: "web", tags: fmt.Sprint("build-", n), pushedAgo: age})
	}
	s.pushImages(ctx, builds...)
}

// asObjects returns rules in the form in which the simulator stores them.
func asObjects(rules ...keepRule) []any {
	GinkgoHelper()

	var objects []any
	Expect(json.Unmarshal([]byte(asJSON(rules)), &objects)).To(Succeed())
	return objects
}
