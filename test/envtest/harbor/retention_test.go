package harbor_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The project of each spec has the images web:v1, web:latest and web:prod. A run deletes what no rule keeps, so the
// operator holds back a rule that matches nothing, as a likely typo. Harbor can dry-run only the stored policy, so
// the operator stores the trial rules, starts the run, and puts the original back.
var _ = Describe("On any Harbor, a retention policy", func() {
	const (
		ownershipMarker = "portcullis_" // In each policy that the operator has created.
		allTags         = "{v1,latest,prod}"
		scheduled       = `"trigger":{"settings":{"cron":"` + yearly + `"}},`
		adoptInDryRun   = `"creationPolicy":"Adopt","dryRun":true,`
	)
	var env *stage
	var project *v1alpha1.Project

	policyInHarbor := func() string { return fmt.Sprint(env.harbor.Objects("retentions")) }

	beTheHandMadePolicy := And(
		ContainSubstring(allTags),
		ContainSubstring(yearly),
		Not(ContainSubstring(ownershipMarker)),
	)

	reconcileUntilDryRunEnds := func(ctx context.Context, policy *v1alpha1.RetentionPolicy) {
		reason := func() string { return env.reconcile(ctx, policy) }
		Eventually(reason, 3*time.Minute, 200*time.Millisecond).Should(Equal(v1alpha1.ReasonReconciled))
	}

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		project = env.alphaProject().(*v1alpha1.Project)
		env.createReady(ctx, project)
		env.pushDryRunImages(ctx)
		if !usesRealHarbor() {
			for _, tag := range []string{"v1", "latest", "prod"} {
				env.harbor.Add("artifacts", fakeharbor.Object{
					"repository": "alpha/web",
					"digest":     tag,
					"tags":       []any{fakeharbor.Object{"name": tag}},
				})
			}
		}
	})

	It("is held while a rule matches nothing, until it is accepted", Label("guard"), func(ctx context.Context) {
		By("holding a rule that would keep none of the images")
		policy := env.retentionPolicy(scheduled + ruleKeeping("release-*"))
		env.expectNoWrites(func() { env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld) })
		held := policy.Status.Held
		Expect(held.RetentionResult).To(Equal(v1alpha1.RetentionResult{
			Total:       3,
			WouldDelete: 3,
			Artifacts:   []string{"web:latest", "web:prod", "web:v1"},
		}))
		Expect(readyMessage(policy)).To(ContainSubstring(`spec.acceptRules to "` + held.Digest))

		By("agreeing with Harbor's dry run")
		patchSpec(ctx, policy, `"dryRun":true`)
		reconcileUntilDryRunEnds(ctx, policy)
		if usesRealHarbor() {
			Expect(*policy.Status.DryRun.Result).To(Equal(held.RetentionResult))
		}
		Expect(policyInHarbor()).NotTo(ContainSubstring("release-*"))

		By("accepting the rules by their digest")
		patchSpec(ctx, policy, `"dryRun":false,"acceptRules":"`+held.Digest+`"`)
		env.reconcileToReady(ctx, policy)
		Expect(policy.Status.Held).To(BeNil())

		By("keeping the schedule when the acceptance is removed")
		patchSpec(ctx, policy, `"acceptRules":null`)
		env.reconcileWithoutWrites(ctx, policy)

		By("applying rules that keep more")
		patchSpec(ctx, policy, ruleKeeping("v*"))
		env.reconcileToReady(ctx, policy)

		By("holding other unmatched rules in spite of the old digest")
		patchSpec(ctx, policy, `"acceptRules":"`+held.Digest+`",`+ruleKeeping("stable-*"))
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld) })
		Expect(policyInHarbor()).To(ContainSubstring("v*"))
		Expect(policyInHarbor()).To(ContainSubstring(yearly))
	})

	It("is held when the artifacts cannot be read", func(ctx context.Context) {
		env.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusForbidden})

		env.expectNoWrites(func() {
			env.createExpectingReason(ctx, env.retentionPolicy(ruleKeeping("v*")), v1alpha1.ReasonRetentionHeld)
		})
	})

	It("that was made by hand is unchanged by a dry run of other rules", func(ctx context.Context) {
		env.createPolicyByHand(ctx, project, allTags)

		By("starting the dry run")
		policy := env.retentionPolicy(adoptInDryRun + ruleKeeping("v*"))
		env.createAndReconcile(ctx, policy)
		Expect(policyInHarbor()).To(beTheHandMadePolicy)

		By("finishing it")
		reconcileUntilDryRunEnds(ctx, policy)
		Expect(policy.Status.DryRun.Result.Artifacts).To(ConsistOf("web:latest", "web:prod"))

		By("deleting the resource")
		env.deleteAndExpectGone(ctx, policy)
		Expect(policyInHarbor()).To(beTheHandMadePolicy)
	})

	type recovery struct {
		edit    string // Spec fields.
		deleted bool
	}
	DescribeTable("is put back after a dry run was interrupted", func(ctx context.Context, next recovery) {
		env.createPolicyByHand(ctx, project, allTags)
		policy := env.retentionPolicy(adoptInDryRun + `"deletionPolicy":"Orphan",` + ruleKeeping("none"))

		// The trial rules arrive, and nothing after them does.
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway, After: true, Times: 1})
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway})
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonHarborUnavailable)
		Expect(policyInHarbor()).To(ContainSubstring("pattern:none"))

		By("recovering after a restart")
		env.harbor.Heal()
		env.restart()
		if next.deleted {
			env.deleteAndExpectGone(ctx, policy)
		} else {
			patchSpec(ctx, policy, next.edit)
			env.reconcile(ctx, policy)
		}
		Expect(policyInHarbor()).To(beTheHandMadePolicy)
	},
		Entry("by the next reconcile", recovery{}),
		Entry("by a change that is held", recovery{edit: `"dryRun":false`}),
		Entry("by the deletion", recovery{deleted: true}),
	)

	It("that was made by hand after a failed creation is a conflict", func(ctx context.Context) {
		env.harbor.Fail(fakeharbor.Fault{
			Method: http.MethodPost,
			Path:   "/retentions",
			Status: http.StatusInternalServerError,
			Times:  1,
		})
		policy := env.retentionPolicy(ruleKeeping("v*"))
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonHarborUnavailable)

		env.createPolicyByHand(ctx, project, allTags)
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonConflict)

		env.deleteAndExpectGone(ctx, policy)
		Expect(policyInHarbor()).To(beTheHandMadePolicy)
	})

	DescribeTable("without a marker is not confused with another that gets its id",
		func(ctx context.Context, byEarlierVersion bool) {
			restore := env.backUpHarbor(ctx)

			By("adopting a hand-made policy")
			env.createPolicyByHand(ctx, project, "v*")
			policy := env.retentionPolicy(adopting + "," + scheduled + ruleKeeping("v*"))
			env.expectNoWrites(func() { env.createReady(ctx, policy) })
			patchSpec(ctx, policy, `"creationPolicy":"Create"`)
			downgradeStatus := func() {
				if byEarlierVersion {
					patchStatus(ctx, policy, `"ownership":{"fingerprint":"unmarked"}`)
				}
			}
			downgradeStatus()
			env.reconcileWithoutWrites(ctx, policy)

			By("restoring Harbor, so that another policy gets the same id")
			downgradeStatus()
			restore()
			env.createPolicyByHand(ctx, project, allTags)
			recordedID := strings.Split(policy.GetRemoteID(), "/")[1] // The project's id comes first.
			Expect(policyInHarbor()).To(ContainSubstring("id:" + recordedID))

			By("reporting a conflict, and deleting nothing")
			env.reconcileExpecting(ctx, policy, v1alpha1.ReasonConflict)
			env.deleteAndExpectGone(ctx, policy)
			Expect(policyInHarbor()).To(beTheHandMadePolicy)
		},
		Entry("when it was adopted", false),
		Entry("when an earlier version recorded it", true),
	)
})

// ruleKeeping returns the spec field for one rule that always retains the matching tags.
func ruleKeeping(pattern string) string {
	return `"rules":[{"template":"always","tagSelectors":[{"pattern":"` + pattern + `"}]}]`
}

// createPolicyByHand stores a yearly policy that retains the matching tags, without the operator's marker.
func (s *stage) createPolicyByHand(ctx context.Context, project *v1alpha1.Project, pattern string) {
	GinkgoHelper()

	selectors := func(decoration, pattern string) []any {
		return []any{fakeharbor.Object{"kind": "doublestar", "decoration": decoration, "pattern": pattern}}
	}
	_, err := s.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
		"algorithm": "or",
		"scope":     fakeharbor.Object{"level": "project", "ref": project.Status.HarborProjectID},
		"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": yearly}},
		"rules": []any{fakeharbor.Object{
			"action":          "retain",
			"template":        "always",
			"tag_selectors":   selectors("matches", pattern),
			"scope_selectors": fakeharbor.Object{"repository": selectors("repoMatches", "**")},
		}},
	}, nil)
	Expect(err).NotTo(HaveOccurred())
}
