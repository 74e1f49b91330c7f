package harbor_test

import (
	"context"
	"fmt"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The project of each spec gets five releases, and five newer builds of pull requests.
var _ = Describe("On any Harbor, a retention change that deletes releases", func() {
	var (
		env     *stage
		project *v1alpha1.Project
	)
	onlyBuilds := retentionSpec(yearly, keepNewestOf(5, "pr-*"))

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		project = env.alphaProject().(*v1alpha1.Project)
		env.createReady(ctx, project)
	})

	DescribeTable("is held in a first policy, until the advice is followed", func(ctx context.Context, way advice) {
		env.pushReleasesAndBuilds(ctx)
		policy := env.retentionPolicy(retentionSpec(yearly, keepNewest(5)))
		planned := env.planOf(ctx, policy)[0]

		env.expectNoWrites(func() { env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld) })
		Expect(planned.Action).To(Equal(plan.Hold))
		Expect(planned.Message).To(Equal(readyMessage(policy)))

		patchSpec(ctx, policy, way(readyMessage(policy)))
		env.reconcileToReady(ctx, policy)
		Expect(env.runRetention(ctx)).To(HaveLen(5))
	},
		Entry("to accept it", Label("guard"), advice(adviceToAccept)),
		Entry("to limit it", advice(adviceToLimit)),
	)

	It("is held when the rule for releases is dropped", func(ctx context.Context) {
		env.pushReleasesAndBuilds(ctx)
		policy := env.retentionPolicy(retentionSpec(yearly, keepTags("v*"), keepNewestOf(5, "pr-*")))
		env.createReady(ctx, policy)

		patchSpec(ctx, policy, onlyBuilds)
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)

		Expect(env.runRetention(ctx)).To(BeEmpty())
	})

	DescribeTable("is held on an empty project if its rules are misread", func(ctx context.Context, fix string) {
		policy := env.retentionPolicy(onlyBuilds)
		env.expectNoWrites(func() { env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld) })
		Expect(readyMessage(policy)).To(ContainSubstring("Harbor deletes every tag that no rule selects"))

		patch(ctx, policy, fmt.Sprintf(fix, adviceToAccept(readyMessage(policy))))
		env.reconcileToReady(ctx, policy)
	},
		Entry("until acceptRules is set", Label("guard"), `{"spec":{%s}}`),
		Entry("until it has a limit", `{"spec":{"maxDeletions":3%.0s}}`),
		Entry("until the finding is accepted",
			`{"metadata":{"annotations":{"portcullis.dev/accept":"RuleMisread spec.rules[0].tagSelectors%.0s"}}}`),
	)

	It("is planned as held together with a new project", func(ctx context.Context) {
		policy := env.retentionPolicy(onlyBuilds + `,"projectRef":{"name":"beta"}`)

		entries := env.planOf(ctx, env.namedProject("beta"), policy)

		Expect(entries).To(HaveExactElements(HaveField("Action", lifecycle.Create), HaveField("Action", plan.Hold)))
	})

	It("stays armed if an earlier release applied it, and takes edits that keep more", func(ctx context.Context) {
		policy := env.retentionPolicy(`"maxDeletions":0,` + onlyBuilds)
		env.createReady(ctx, policy)
		patchSpec(ctx, policy, `"maxDeletions":null`)
		env.pushReleasesAndBuilds(ctx)
		env.reconcileWithoutWrites(ctx, policy)

		patchSpec(ctx, policy, retentionSpec(midsummer, keepNewestOf(6, "pr-*")))
		env.reconcileToReady(ctx, policy)

		Expect(env.scheduleInHarbor()).To(Equal(midsummer))
	})

	It("is checked less and less often while it waits for an edit", func(ctx context.Context) {
		policy := env.retentionPolicy(onlyBuilds)
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld)

		env.later(2 * time.Hour)
		result, err := env.pass(ctx, "RetentionPolicy", policy)

		Expect(err).NotTo(HaveOccurred())
		Expect(result.RequeueAfter).To(Equal(time.Hour))
	})

	Context("on an adopted schedule", func() {
		const newestThree = `"rules":[{"template":"latestPushedK","params":{"latestPushedK":3}}]`

		BeforeEach(func(ctx context.Context) { env.pushReleasesAndBuilds(ctx) })

		It("is held beyond the limit, although it is accepted", Label("guard"), func(ctx context.Context) {
			env.createPolicyByHand(ctx, project, "**")
			policy := env.retentionPolicy(adopting + `,"maxDeletions":1,` + newestThree)
			Expect(env.planOf(ctx, policy)[0].Action).To(Equal(plan.Hold))
			env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld)

			patchSpec(ctx, policy, `"acceptRules":"`+policy.Status.Held.Digest+`"`)
			env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)

			Expect(env.scheduleInHarbor()).To(Equal(yearly))
			Expect(env.runRetention(ctx)).To(BeEmpty())
		})

		It("loses the schedule beyond the limit, and gets it back", func(ctx context.Context) {
			env.createPolicyByHand(ctx, project, "pr-*")
			policy := env.retentionPolicy(adopting + `,"maxDeletions":4,` + ruleKeeping("pr-*"))
			create(ctx, policy)
			for range 2 { // The second reconcile must neither restore nor forget the schedule.
				env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
				Expect(env.scheduleInHarbor()).To(BeEmpty())
			}

			patchSpec(ctx, policy, `"maxDeletions":5`)
			env.reconcileToReady(ctx, policy)
			Expect(env.scheduleInHarbor()).To(Equal(yearly))

			By("leaving the schedule away after a person has removed it")
			env.harbor.Change("retentions", func(stored fakeharbor.Object) {
				stored["trigger"].(fakeharbor.Object)["settings"].(fakeharbor.Object)["cron"] = ""
			})
			env.reconcileWithoutWrites(ctx, policy)
		})

		DescribeTable("gets a removed schedule back", func(ctx context.Context, replace replacement) {
			const fields = adopting + `,"maxDeletions":4,`
			env.createPolicyByHand(ctx, project, "pr-*")
			old := env.retentionPolicy(fields + ruleKeeping("pr-*"))
			env.createExpectingReason(ctx, old, v1alpha1.ReasonRetentionHeld)

			policy := env.retentionPolicy(fields + ruleKeeping("pr-*"))
			replace(ctx, old, policy)
			env.expectNoWrites(func() { env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld) })

			patchSpec(ctx, policy, `"maxDeletions":5`)
			env.reconcileToReady(ctx, policy)
			Expect(env.scheduleInHarbor()).To(Equal(yearly))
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

		DescribeTable("does not bring a removed schedule back without a limit", func(ctx context.Context, more string) {
			env.createPolicyByHand(ctx, project, "pr-*")
			old := env.retentionPolicy(adopting + more + `,"maxDeletions":4,` + ruleKeeping("pr-*"))
			env.createExpectingReason(ctx, old, v1alpha1.ReasonRetentionHeld)
			env.deleteAndExpectGone(ctx, old)

			env.expectNoWrites(func() { env.createReady(ctx, env.retentionPolicy(adopting+","+ruleKeeping("pr-*"))) })
		},
			Entry("after the resource was deleted", ""),
			Entry("after the policy was orphaned", `,"deletionPolicy":"Orphan"`),
		)

		It("forgets a removed schedule when the resource is deleted and created again", func(ctx context.Context) {
			env.createPolicyByHand(ctx, project, "pr-*")
			old := env.retentionPolicy(adopting + `,"maxDeletions":4,` + ruleKeeping("pr-*"))
			env.createExpectingReason(ctx, old, v1alpha1.ReasonRetentionHeld)
			env.deleteAndExpectGone(ctx, old)

			env.createReady(ctx, env.retentionPolicy(adopting+`,"maxDeletions":5,`+ruleKeeping("pr-*")))

			Expect(env.scheduleInHarbor()).To(BeEmpty())
		})

		It("is limited from its next edit on, if an earlier release armed it", func(ctx context.Context) {
			env.createPolicyByHand(ctx, project, "pr-*")
			policy := env.retentionPolicy(adopting + `,"maxDeletions":5,` + ruleKeeping("pr-*"))
			env.createReady(ctx, policy)
			patchStatus(ctx, policy, `"adoptedSchedule":null,"nextForecast":null`)
			env.pushImages(ctx, image{repository: "web", tags: "v2", pushedAgo: time.Minute})
			env.reconcileWithoutWrites(ctx, policy)

			By("taking the loss of Ready, as in an outage, for no edit")
			patchStatus(ctx, policy, `"conditions":null`)
			env.reconcileWithoutWrites(ctx, policy)

			patchSpec(ctx, policy, `"reconcileNonce":"1"`)
			env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)

			Expect(env.scheduleInHarbor()).To(BeEmpty())
		})
	})
})

// pushReleasesAndBuilds pushes web:v1.1 to web:v1.5, and the newer web:pr-1 to web:pr-5.
func (s *stage) pushReleasesAndBuilds(ctx context.Context) {
	GinkgoHelper()

	var releases, builds []image
	for n := 1; n <= 5; n++ {
		offset := time.Duration(n) * time.Minute
		releases = append(releases, image{repository: "web", tags: fmt.Sprint("v1.", n), pushedAgo: 100*day - offset})
		builds = append(builds, image{repository: "web", tags: fmt.Sprint("pr-", n), pushedAgo: day - offset})
	}
	s.pushImages(ctx, append(releases, builds...)...)
}

// replacement puts a new resource in the place of an old one.
type replacement func(ctx context.Context, old, next lifecycle.Managed)

// advice returns the field of a RetentionPolicy that a message asks for.
type advice func(message string) string

func adviceToAccept(message string) string {
	return `"acceptRules":` + findInMessage(message, `spec.acceptRules to ("[^"]+")`)
}

func adviceToLimit(message string) string {
	return `"maxDeletions":` + findInMessage(message, `spec.maxDeletions to at least (\d+)`)
}

func findInMessage(message, pattern string) string {
	GinkgoHelper()

	Expect(message).To(MatchRegexp(pattern))
	return regexp.MustCompile(pattern).FindStringSubmatch(message)[1]
}

// planOf plans some resources, given the resources of the cluster.
func (s *stage) planOf(ctx context.Context, resources ...lifecycle.Managed) []plan.Entry {
	GinkgoHelper()

	return s.planWithOptions(ctx, plan.Options{}, resources)
}

func (s *stage) planWithOptions(ctx context.Context, options plan.Options, resources []lifecycle.Managed) []plan.Entry {
	GinkgoHelper()

	options.Harbor = s.asAdmin()
	options.URL = s.harbor.URL
	options.Existing = s.export(ctx)
	options.Now = s.settings.Now
	options.Resources = make([]*unstructured.Unstructured, 0, len(resources))
	for _, resource := range resources {
		options.Resources = append(options.Resources, asManifest(resource))
	}

	made, err := plan.Make(ctx, options)
	Expect(err).NotTo(HaveOccurred())
	return made.Entries
}
