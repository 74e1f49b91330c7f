package harbor_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The policy keeps the five builds, so only the rule for v* keeps a run from deleting the five releases.
var _ = Describe("On any Harbor, an ImmutableTagRule beside a retention policy", func() {
	const (
		disabled = `"disabled":true`
		narrowed = `"tagSelectors":[{"pattern":"v1.1"}]`
	)
	var (
		env     *stage
		project lifecycle.Managed
		rule    lifecycle.Managed
		policy  *v1alpha1.RetentionPolicy
	)

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		project = env.alphaProject()
		rule = env.sampleResource("ImmutableTagRule")
		policy = env.retentionPolicy(retentionSpec(yearly, keepNewest(5)))
		env.createReady(ctx, project, rule)
		env.pushReleasesAndBuilds(ctx)
		env.createReady(ctx, policy)
	})

	DescribeTable("is held until the advice is followed", func(ctx context.Context, edit string, way advice, want int) {
		By("accepting the policy's rules, which does not accept this change")
		patchSpec(ctx, policy, `"acceptRules":"`+policy.Status.Forecast.Digest+`"`)

		planned := env.planOf(ctx, env.sampleWith("ImmutableTagRule", edit))[0]
		patchSpec(ctx, rule, edit)
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
		Expect(planned.Action).To(Equal(plan.Hold))
		Expect(planned.Message).To(Equal(readyMessage(rule)))
		Expect(env.runRetention(ctx)).To(BeEmpty())

		patchSpec(ctx, policy, way(readyMessage(rule)))
		env.reconcileToReady(ctx, rule, policy)
		Expect(env.runRetention(ctx)).To(HaveLen(want))
	},
		Entry("when it is disabled", Label("guard"), disabled, advice(adviceToAccept), 5),
		Entry("when it is narrowed", narrowed, advice(adviceToLimit), 4),
	)

	It("stays in Harbor when its resource is deleted", Label("guard"), func(ctx context.Context) {
		planned := env.planWithOptions(ctx, plan.Options{Prune: true}, []lifecycle.Managed{project, policy})[0]
		Expect(planned.Action).To(Equal(lifecycle.Orphan))

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.drainEvents()).To(MatchRegexp("Warning LeftInHarbor .*would delete 5 more artifacts"))
		Expect(env.runRetention(ctx)).To(BeEmpty())
	})

	It("is deleted with the acceptance that the plan names", func(ctx context.Context) {
		planned := env.planWithOptions(ctx, plan.Options{Prune: true}, []lifecycle.Managed{project, policy})[0]
		patchSpec(ctx, policy, adviceToAccept(planned.Warnings[0]))

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(BeEmpty())
	})

	DescribeTable("is deleted", func(ctx context.Context, policyEdit string) {
		patchSpec(ctx, policy, policyEdit)
		env.reconcileToReady(ctx, policy)

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(BeEmpty())
	},
		Entry("without a schedule", `"trigger":null`),
		Entry("within the limit", `"maxDeletions":5`),
		Entry("if the policy retains its tags", retentionSpec(yearly, keepNewest(5), keepTags("v*"))),
	)

	It("does not rely on a rule that is deleted with it", func(ctx context.Context) {
		other := env.sampleWith("ImmutableTagRule", `"tagSelectors":[{"pattern":"v1*"}]`)
		other.SetName("other")
		env.createReady(ctx, other)

		requestDeletion(ctx, other)
		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(2))
	})

	Context("that is being deleted", func() {
		BeforeEach(func(ctx context.Context) { requestDeletion(ctx, policy) })

		It("is held until the policy is gone", Label("guard"), func(ctx context.Context) {
			patchSpec(ctx, rule, narrowed)
			env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
			Expect(env.runRetention(ctx)).To(BeEmpty())

			env.deleteAndExpectGone(ctx, policy)
			env.reconcileToReady(ctx, rule)
		})

		It("is deleted after the policy", func(ctx context.Context) {
			requestDeletion(ctx, rule)
			env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonDeletionBlocked) })

			env.deleteAndExpectGone(ctx, policy, rule)
			Expect(env.harbor.Objects("tagrules")).To(BeEmpty())
		})

		It("stays in Harbor if the policy does not go", func(ctx context.Context) {
			requestDeletion(ctx, rule)
			env.reconcileExpecting(ctx, rule, v1alpha1.ReasonDeletionBlocked)

			env.later(6 * time.Minute)
			env.deleteAndExpectGone(ctx, rule)

			Expect(env.runRetention(ctx)).To(BeEmpty())
		})
	})

	It("offers no limit while the policy is suspended", func(ctx context.Context) {
		patchSpec(ctx, policy, `"suspend":true`)
		patchSpec(ctx, rule, disabled)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)
		Expect(readyMessage(rule)).NotTo(ContainSubstring("maxDeletions"))

		patchSpec(ctx, policy, adviceToAccept(readyMessage(rule)))
		env.reconcileToReady(ctx, rule)
	})

	It("does not rely on retention rules that are about to be replaced", func(ctx context.Context) {
		patchSpec(ctx, policy, retentionSpec(yearly, keepNewest(10)))
		env.reconcileToReady(ctx, policy)

		patchSpec(ctx, policy, retentionSpec(yearly, keepNewest(5)))
		patchSpec(ctx, rule, disabled)

		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)
	})

	It("lets its resource go while the artifacts cannot be read", func(ctx context.Context) {
		env.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusForbidden})

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(1))
	})

	It("is changed and deleted once an outage has ended", func(ctx context.Context) {
		env.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusServiceUnavailable})
		patchSpec(ctx, policy, `"maxDeletions":5`)
		patchSpec(ctx, rule, narrowed)
		result, err := env.pass(ctx, "ImmutableTagRule", rule)
		Expect(err).NotTo(HaveOccurred())
		Expect(result.RequeueAfter).To(BeNumerically("~", time.Minute, time.Minute))

		requestDeletion(ctx, rule)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonDeletionBlocked)
		env.harbor.Heal()
		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(BeEmpty())
	})

	It("lets its resource go if an outage lasts", func(ctx context.Context) {
		env.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusInternalServerError})
		requestDeletion(ctx, rule)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonDeletionBlocked)

		env.later(6 * time.Minute)
		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(1))
	})

	DescribeTable("stays in Harbor beside a policy that was left there", func(ctx context.Context, hasPreview bool) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		if hasPreview {
			create(ctx, env.retentionPolicy(adopting+`,"dryRun":true,`+retentionSpec(yearly, keepNewest(10))))
		}

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.runRetention(ctx)).To(BeEmpty())
	},
		Entry("without a resource", Label("guard"), false),
		Entry("with a resource that only previews", true),
	)

	DescribeTable("is held beside a policy that was left there", func(ctx context.Context, edit string, want int) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		planned := env.planOf(ctx, env.sampleWith("ImmutableTagRule", edit))[0]

		patchSpec(ctx, rule, edit)
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld) })
		Expect(planned.Message).To(Equal(readyMessage(rule)))
		Expect(readyMessage(rule)).To(HaveSuffix("make the same change in Harbor"))
		Expect(env.runRetention(ctx)).To(BeEmpty())

		env.copyTagRuleToHarbor(ctx, rule)
		env.reconcileWithoutWrites(ctx, rule)
		Expect(env.runRetention(ctx)).To(HaveLen(want))
	},
		Entry("when it is disabled", Label("guard"), disabled, 5),
		Entry("when it is narrowed", narrowed, 4),
	)

	Context("and an accepted change of the policy", func() {
		var accepted string

		BeforeEach(func(ctx context.Context) {
			patchSpec(ctx, policy, retentionSpec(yearly, keepNewest(10)))
			env.reconcileToReady(ctx, policy)

			stricter := retentionSpec(yearly, keepNewest(3))
			planned := env.planOf(ctx, env.retentionPolicy(stricter))[0]
			accepted = stricter + "," + adviceToAccept(planned.Message)
		})

		It("stays, if the policy is applied first", func(ctx context.Context) {
			patchSpec(ctx, policy, accepted)
			env.reconcileToReady(ctx, policy)
			env.deleteAndExpectGone(ctx, rule)

			Expect(env.runRetention(ctx)).To(HaveLen(2))
		})

		It("ends the acceptance, if it is deleted first", Label("guard"), func(ctx context.Context) {
			env.deleteAndExpectGone(ctx, rule)
			patchSpec(ctx, policy, accepted)
			env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
			Expect(env.runRetention(ctx)).To(BeEmpty())

			patchSpec(ctx, policy, adviceToAccept(readyMessage(policy)))
			env.reconcileToReady(ctx, policy)
			Expect(env.runRetention(ctx)).To(HaveLen(7))
		})
	})

	It("stays in Harbor if its policy there gives an unexpected answer", func(ctx context.Context) {
		patchSpec(ctx, policy, `"deletionPolicy":"Orphan"`)
		env.deleteAndExpectGone(ctx, policy)
		env.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusBadRequest})

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(1))
	})

	It("stays in Harbor while a first policy waits for its acceptance", func(ctx context.Context) {
		env.deleteAndExpectGone(ctx, policy)
		first := env.retentionPolicy(retentionSpec(yearly, keepNewest(3)))
		env.createExpectingReason(ctx, first, v1alpha1.ReasonRetentionHeld)

		env.deleteAndExpectGone(ctx, rule)

		Expect(env.harbor.Objects("tagrules")).To(HaveLen(1))
	})

	It("is planned as an update if a new rule protects the other tags", func(ctx context.Context) {
		other := env.sampleWith("ImmutableTagRule", `"tagSelectors":[{"pattern":"v1*"}]`)
		other.SetName("other")

		planned := env.planOf(ctx, env.sampleWith("ImmutableTagRule", narrowed), other)

		Expect(planned).To(ConsistOf(HaveField("Action", lifecycle.Update), HaveField("Action", lifecycle.Create)))
	})

	It("is planned as held if the new rule is suspended", func(ctx context.Context) {
		other := env.sampleWith("ImmutableTagRule", `"suspend":true,"tagSelectors":[{"pattern":"v1*"}]`)
		other.SetName("other")

		planned := env.planOf(ctx, env.sampleWith("ImmutableTagRule", narrowed), other)

		Expect(planned).To(ContainElement(HaveField("Action", plan.Hold)))
	})

	It("is woken by an edit of the policy while it is held", func(ctx context.Context) {
		woken := env.trackWakeUps(ctx, "ImmutableTagRule")
		patchSpec(ctx, rule, disabled)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)

		env.settings.Wake.Changed(wake.Key{Kind: "RetentionPolicy/any", Namespace: env.namespace, Name: policy.Name})

		Expect(woken.Len()).To(Equal(1))
	})
})

// copyTagRuleToHarbor edits the rule of a resource in Harbor, as a person would who follows the spec.
func (s *stage) copyTagRuleToHarbor(ctx context.Context, resource lifecycle.Managed) {
	GinkgoHelper()

	rule := resource.(*v1alpha1.ImmutableTagRule)
	stored := maps.Clone(s.harbor.Objects("tagrules")[0])
	delete(stored, "project") // Only the simulator stores that field.
	stored["disabled"] = rule.Spec.Disabled
	stored["tag_selectors"].([]any)[0].(fakeharbor.Object)["pattern"] = rule.Spec.TagSelectors[0].Pattern

	path := fmt.Sprint("/projects/alpha/immutabletagrules/", rule.Status.HarborImmutableRuleID)
	Expect(s.asAdmin().Put(ctx, path, stored)).To(Succeed())
}

// Each seed arms a random policy beside a random immutable tag rule, and then changes or deletes that rule.
// Runs that really delete are the judge.
var _ = Describe("On any Harbor, a random change of an ImmutableTagRule", func() {
	for seed := range seedCount(8) {
		It(fmt.Sprint("exposes tags only within the limit, seed ", seed), func(ctx context.Context) {
			random := rand.New(rand.NewPCG(seed, 4))
			images, rules := randomImages(random), randomRules(random)
			before := oneOf(random, "v*", "v1*", "!pr-*", "!{pr-*,v*}")
			after := oneOf(random, "", "", "v1*", "v2*", "**") // An empty pattern deletes the rule.

			env := open(ctx)
			rule := env.sampleWith("ImmutableTagRule", `"tagSelectors":`+asJSON(keepTags(before).Tags))
			env.createReady(ctx, env.alphaProject(), rule)
			env.pushImages(ctx, images...)
			policy := env.retentionPolicy(retentionSpec(inTwoHours(), rules...))
			if env.createAndReconcile(ctx, policy) == v1alpha1.ReasonRetentionHeld {
				patchSpec(ctx, policy, adviceToAccept(readyMessage(policy)))
				env.reconcileToReady(ctx, policy)
			}
			allowed := sortedTags(policy.Status.Forecast.Artifacts)
			limit := oneOf(random, -1, -1, len(allowed)+2)
			if limit >= 0 {
				patchSpec(ctx, policy, fmt.Sprint(`"maxDeletions":`, limit))
			}

			if after == "" {
				env.deleteAndExpectGone(ctx, rule)
			} else {
				patchSpec(ctx, rule, `"tagSelectors":`+asJSON(keepTags(after).Tags))
				reason := env.reconcile(ctx, rule)
				Expect(after == "**" && reason != v1alpha1.ReasonReconciled).To(BeFalse(), "a wider rule is held")
			}

			deleted := env.runRetention(ctx)
			if limit >= 0 {
				Expect(len(deleted)).To(BeNumerically("<=", limit))
			} else {
				Expect(allowed).To(ContainElements(deleted), "the deletions that were accepted")
			}
		})
	}
})
