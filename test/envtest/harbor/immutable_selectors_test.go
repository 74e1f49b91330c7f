package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Harbor 2.15.2 reads only the first selector of each list, and 2.15.3 reads all.
var _ = Describe("On any Harbor, an immutable tag rule with several selectors", func() {
	var (
		env    *stage
		policy *v1alpha1.RetentionPolicy
	)

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.createReady(ctx, env.alphaProject())
		policy = env.retentionPolicy(retentionSpec(inTwoHours(), keepNewest(1)))
	})

	It("does not hide the tags that it excludes from the forecast", Label("guard"), func(ctx context.Context) {
		env.pushInOrder(ctx, "v1.0", "v1.1-rc1", "v1.1-rc2", "v1.1-rc3", "v1.1")
		env.createReady(ctx, env.sampleWith("ImmutableTagRule", tagSelectors("v*", "!*-rc*")))

		Expect(env.planOf(ctx, policy)[0].Action).To(Equal(plan.Hold))
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld)
		Expect(readyMessage(policy)).To(ContainSubstring("3 of 5"))

		patchSpec(ctx, policy, adviceToAccept(readyMessage(policy)))
		env.reconcileToReady(ctx, policy)
		env.skipBefore("2.15.3", "a second selector")
		Expect(env.runRetention(ctx)).To(Equal([]string{"web:v1.1-rc1", "web:v1.1-rc2", "web:v1.1-rc3"}))
	})

	It("stays while only its second selector protects a tag", Label("guard"), func(ctx context.Context) {
		env.pushInOrder(ctx, "release-1", "latest")
		rule := env.sampleWith("ImmutableTagRule", tagSelectors("v*", "release-*"))
		env.createReady(ctx, rule)
		env.armAccepting(ctx, policy)
		warning := conditionOf(rule, v1alpha1.ConditionSpecWarning).Message

		patchSpec(ctx, rule, tagSelectors("v*"))
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)

		By("following the advice to write one pattern")
		advised := findInMessage(warning, `one selector with pattern "([^"]+)"`)
		patchSpec(ctx, rule, tagSelectors(advised))
		env.reconcileToReady(ctx, rule)
		expectNoCondition(rule, v1alpha1.ConditionSpecWarning)
		Expect(env.runRetention(ctx)).To(BeEmpty())
	})

	It("is not held for a change that takes no protection away on any Harbor", func(ctx context.Context) {
		env.pushInOrder(ctx, "v1.1-rc1", "latest")
		rule := env.sampleWith("ImmutableTagRule", tagSelectors("v*", "!*-rc*"))
		env.createReady(ctx, rule)
		env.armAccepting(ctx, policy)

		patchSpec(ctx, rule, tagSelectors("v*", "!*-rc*", "release-*"))

		env.reconcileToReady(ctx, rule)
	})

	It("has no example of a tag that only an older Harbor protects", func(ctx context.Context) {
		env.pushInOrder(ctx, "v1.1-rc1")
		rule := env.sampleWith("ImmutableTagRule", tagSelectors("v*", "!*-rc*"))

		env.createReady(ctx, rule)

		expectConditionMessage(rule, v1alpha1.ConditionRuleUnmatched, "on some versions of Harbor")
	})

	It("is imported with a warning, which can be accepted", func(ctx context.Context) {
		rule := env.sampleWith("ImmutableTagRule", tagSelectors("v*", "!*-rc*"))
		env.createReady(ctx, rule)

		result, manifests, _ := env.runImport(ctx, noNamespace)
		Expect(result.Omitted).To(BeEmpty())
		Expect(result.Warnings).To(ContainElement(ContainSubstring("2.15.3")))
		Expect(manifests).To(ContainSubstring("*-rc*"))

		warning := conditionOf(rule, v1alpha1.ConditionSpecWarning).Message
		line := findInMessage(warning, `add ("[^"]+") to the annotation portcullis.dev/accept`)
		patch(ctx, rule, `{"metadata":{"annotations":{"portcullis.dev/accept":`+line+`}}}`)
		env.reconcileWithoutWrites(ctx, rule)
		expectNoCondition(rule, v1alpha1.ConditionSpecWarning)
	})
})

// Runs that really delete are the judge: one in the Harbor of the spec, and one in each simulated version.
var _ = Describe("On any Harbor, random selectors of an immutable tag rule", func() {
	for seed := range seedCount(12) {
		It(fmt.Sprint("give a forecast and a hold that fit every version, seed ", seed), func(ctx context.Context) {
			random := rand.New(rand.NewPCG(seed, 5))
			images := imagesForSelectors()
			before := randomSelectors(random)
			after := randomSelectors(random)
			if random.IntN(2) == 0 {
				after.Scope = before.Scope
			}
			GinkgoWriter.Printf("before %s\nafter %s\n", asJSON(before), asJSON(after))

			retention := []keepRule{keepNewest(1)}
			var deletedBefore, newlyDeleted []string
			for _, version := range []fakeharbor.Version{fakeharbor.Release215, fakeharbor.Patched215} {
				deleted := simulatedRunOn(ctx, version, images, []keepRule{before}, retention)
				deletedAfter := simulatedRunOn(ctx, version, images, []keepRule{after}, retention)
				newlyDeleted = append(newlyDeleted, without(deletedAfter, deleted)...)
				deletedBefore = append(deletedBefore, without(deleted, deletedBefore)...)
			}

			By("forecasting what any version deletes")
			env := open(ctx)
			rule := env.sampleWith("ImmutableTagRule", selectorsSpec(before))
			env.createReady(ctx, env.alphaProject(), rule)
			env.pushImages(ctx, images...)
			policy := env.retentionPolicy(retentionSpec(inTwoHours(), retention...))
			env.armAccepting(ctx, policy)
			Expect(sortedTags(policy.Status.Forecast.Artifacts)).To(ConsistOf(deletedBefore))

			By("holding the change exactly if some version would delete more")
			patchSpec(ctx, rule, selectorsSpec(after))
			inForce := after
			if len(newlyDeleted) > 0 {
				env.reconcileExpecting(ctx, rule, v1alpha1.ReasonRetentionHeld)
				inForce = before
			} else {
				env.reconcileToReady(ctx, rule)
			}

			By("deleting what the simulator deletes")
			version := fakeharbor.Patched215
			if env.harbor.Predates("2.15.3") {
				version = fakeharbor.Release215
			}
			simulated := simulatedRunOn(ctx, version, images, []keepRule{inForce}, retention)
			Expect(env.runRetention(ctx)).To(Equal(simulated))
		})
	}
})

// imagesForSelectors returns images with no tag, one tag and two tags, in two repositories.
func imagesForSelectors() []image {
	var images []image
	for _, repository := range []string{"api", "web"} {
		for _, tags := range []string{"", "v1", "v2-rc", "release-1", "pr-1", "pr-2,v3-rc", "pr-3,v4", "latest"} {
			age := day - time.Duration(len(images))*time.Minute
			images = append(images, image{repository: repository, tags: tags, pushedAgo: age})
		}
	}
	return images
}

// randomSelectors returns a rule with one to three tag selectors, and one or two repository selectors.
func randomSelectors(random *rand.Rand) keepRule {
	rule := keepRule{Scope: map[string][]v1alpha1.Selector{}}
	for range 1 + random.IntN(3) {
		pattern := oneOf(random, "v*", "v*", "release-*", "**", "!*-rc", "!pr-*")
		rule.Tags = append(rule.Tags, keepTags(pattern).Tags...)
	}
	for range 1 + random.IntN(2) {
		scope := keep("always", 0, "**", oneOf(random, "**", "**", "web", "api", "!api")).Scope
		rule.Scope["repository"] = append(rule.Scope["repository"], scope["repository"]...)
	}
	return rule
}

// selectorsSpec returns the fields of an ImmutableTagRule with the selectors of a rule.
func selectorsSpec(rule keepRule) string {
	return `"tagSelectors":` + asJSON(rule.Tags) + `,"scopeSelectors":` + asJSON(rule.Scope)
}

// tagSelectors returns that field of an ImmutableTagRule. A pattern that begins with "!" excludes.
func tagSelectors(patterns ...string) string {
	var selectors []v1alpha1.Selector
	for _, pattern := range patterns {
		selectors = append(selectors, keepTags(pattern).Tags...)
	}
	return `"tagSelectors":` + asJSON(selectors)
}

// pushInOrder pushes one image for each tag to the repository web, the oldest first.
func (s *stage) pushInOrder(ctx context.Context, tags ...string) {
	GinkgoHelper()

	var images []image
	for i, tag := range tags {
		images = append(images, image{repository: "web", tags: tag, pushedAgo: day - time.Duration(i)*time.Minute})
	}
	s.pushImages(ctx, images...)
}

// armAccepting creates a policy, and accepts its deletions if it is held.
func (s *stage) armAccepting(ctx context.Context, policy *v1alpha1.RetentionPolicy) {
	GinkgoHelper()

	if s.createAndReconcile(ctx, policy) == v1alpha1.ReasonRetentionHeld {
		patchSpec(ctx, policy, adviceToAccept(readyMessage(policy)))
	}
	s.reconcileToReady(ctx, policy)
}
