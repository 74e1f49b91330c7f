package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

const everyTag = "**"

// The project has five releases and five newer builds. A person has given it a yearly policy that retains them all.
var _ = Describe("On any Harbor, deleting a RetentionPolicy that adopted its policy", func() {
	var (
		env     *stage
		project lifecycle.Managed
	)
	const withExtras = `"rules":[{"template":"always","tagSelectors":[{"extras":"{\"untagged\":true}"}]}]`
	newestTwo := adopting + "," + retentionSpec(yearly, keepNewest(2))

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		project = env.alphaProject()
		env.createReady(ctx, project)
		env.pushReleasesAndBuilds(ctx)
		env.createPolicyByHand(ctx, project.(*v1alpha1.Project), everyTag)
	})

	DescribeTable("removes the schedule of the rules that it wrote", func(ctx context.Context, fields string) {
		policy := env.retentionPolicy(fields)
		env.createAccepted(ctx, policy)
		planned := env.planPruning(ctx, project)[0]

		env.deleteAndExpectGone(ctx, policy)

		Expect(env.scheduleInHarbor()).To(BeEmpty())
		Expect(env.drainEvents()).To(MatchRegexp("Normal LeftInHarbor .* without a schedule"))
		Expect(planned.Action).To(Equal(lifecycle.Disable))
		Expect(planned.Warnings).To(ContainElement(ContainSubstring("without a schedule")))
	},
		Entry("with a trigger", Label("guard"), newestTwo),
		Entry("on the adopted schedule", adopting+","+retentionSpec(noSchedule, keepNewest(2))),
	)

	DescribeTable("keeps the schedule if it never wrote", func(ctx context.Context, fields, wantReason string) {
		policy := env.retentionPolicy(fields)
		env.createExpectingReason(ctx, policy, wantReason)
		Expect(env.planPruning(ctx, project)[0].Action).To(Equal(lifecycle.Orphan))

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })

		Expect(env.scheduleInHarbor()).To(Equal(yearly))
	},
		Entry("while it is held", newestTwo, v1alpha1.ReasonRetentionHeld),
		Entry("while its limit holds it", Label("guard"), newestTwo+`,"maxDeletions":1`, v1alpha1.ReasonRetentionHeld),
		Entry("with the same rules and a limit",
			adopting+`,"maxDeletions":1,`+ruleKeeping(everyTag), v1alpha1.ReasonReconciled),
		Entry("with extras that mean the same", adopting+","+withExtras, v1alpha1.ReasonReconciled),
	)

	DescribeTable("goes by Harbor after a write that failed", func(ctx context.Context, arrived bool, want string) {
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway, After: arrived})
		policy := env.retentionPolicy(newestTwo + `,"maxDeletions":8`)
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonHarborUnavailable)
		env.harbor.Heal()

		env.deleteAndExpectGone(ctx, policy)

		Expect(env.scheduleInHarbor()).To(Equal(want))
	},
		Entry("if it arrived", true, noSchedule),
		Entry("if it did not arrive", false, yearly),
	)

	It("removes the schedule after a move from another namespace", func(ctx context.Context) {
		moved := env.retentionPolicy(newestTwo + `,"deletionPolicy":"Orphan"`)
		env.createAccepted(ctx, moved)
		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, moved) })

		target := env.otherTeam(ctx)
		policy := target.retentionPolicy(newestTwo)
		target.expectNoWrites(func() { target.createReady(ctx, target.alphaProjectWith(adopting), policy) })
		target.deleteAndExpectGone(ctx, policy)

		Expect(env.scheduleInHarbor()).To(BeEmpty())
	})

	DescribeTable("keeps the schedule of a written policy", func(ctx context.Context, first, second string) {
		earlier := env.retentionPolicy(newestTwo + first)
		env.createAccepted(ctx, earlier)
		env.deleteAndExpectGone(ctx, earlier)
		env.harbor.Change("retentions", func(stored fakeharbor.Object) {
			stored["rules"] = asObjects(keepNewest(50))
			stored["trigger"].(fakeharbor.Object)["settings"].(fakeharbor.Object)["cron"] = yearly
		})

		policy := env.retentionPolicy(second)
		env.expectNoWrites(func() {
			env.createAndReconcile(ctx, policy)
			env.deleteAndExpectGone(ctx, policy)
		})
	},
		Entry("if it is held", `,"deletionPolicy":"Orphan"`, newestTwo),
		Entry("if a person has set it since a stop", "", adopting+","+retentionSpec(yearly, keepNewest(50))),
	)

	DescribeTable("removes the schedule after a rename", func(ctx context.Context, fields string, isReconciled bool) {
		old := env.retentionPolicy(newestTwo)
		env.createAccepted(ctx, old)
		renamed := env.retentionPolicy(newestTwo + fields)
		renamed.SetName("renamed")
		create(ctx, renamed)
		addFinalizer(ctx, renamed)
		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, old) })
		if isReconciled {
			env.reconcile(ctx, renamed)
		}

		env.deleteAndExpectGone(ctx, renamed)

		Expect(env.scheduleInHarbor()).To(BeEmpty())
	},
		Entry("to a resource that has made a dry run", `,"dryRun":true`, true),
		Entry("to a resource that was never reconciled", "", false),
	)

	It("holds the schedule when the same manifest is applied again", Label("guard"), func(ctx context.Context) {
		old := env.retentionPolicy(newestTwo)
		accepted := env.createAccepted(ctx, old)
		env.deleteAndExpectGone(ctx, old)

		policy := env.retentionPolicy(newestTwo + "," + accepted)
		env.expectNoWrites(func() { env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld) })

		env.accept(ctx, policy)
		Expect(env.scheduleInHarbor()).To(Equal(yearly))
	})

	It("says how to get the schedule back if the manifest has no trigger", func(ctx context.Context) {
		fields := adopting + "," + retentionSpec(noSchedule, keepNewest(2))
		old := env.retentionPolicy(fields)
		env.createAccepted(ctx, old)
		env.deleteAndExpectGone(ctx, old)

		policy := env.retentionPolicy(fields)
		env.expectNoWrites(func() { env.createReady(ctx, policy) })
		Expect(env.drainEvents()).To(MatchRegexp("Warning Inactive .*spec.trigger"))

		patchSpec(ctx, policy, retentionSpec(yearly, keepNewest(2)))
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
		env.accept(ctx, policy)
		expectNoCondition(policy, "Inactive")
	})

	It("lets an immutable tag rule of the same commit go once the schedule is gone", func(ctx context.Context) {
		rule := env.sampleResource("ImmutableTagRule")
		policy := env.retentionPolicy(newestTwo)
		env.createReady(ctx, rule)
		env.createAccepted(ctx, policy)
		planned := env.planPruning(ctx, project)

		requestDeletion(ctx, policy)
		requestDeletion(ctx, rule)
		env.reconcileExpecting(ctx, rule, v1alpha1.ReasonDeletionBlocked)
		env.deleteAndExpectGone(ctx, policy, rule)

		Expect(env.harbor.Objects("tagrules")).To(BeEmpty())
		deletesRule := And(HaveField("Kind", "ImmutableTagRule"), HaveField("Action", lifecycle.Delete))
		Expect(planned).To(ContainElement(deletesRule))
	})
})

var _ = Describe("On any Harbor, deleting a resource that adopted a policy which sends", func() {
	const (
		webhook     = "WebhookPolicy"
		replication = "ReplicationPolicy"
		described   = `,"description":"ours"`
		toPartner   = `,"targets":[{"type":"http","address":"https://partner.example.com/"}]`
		allImages   = `,"filters":[{"type":"name","value":"**"}]`
	)

	DescribeTable("disables it", func(ctx context.Context, kindName string, wasEnabled bool, fields string) {
		env := openPolicyStage(ctx, kindName, wasEnabled)
		policy := env.adopter(fields)
		env.createReady(ctx, policy)
		planned := env.planPruning(ctx, env.parents...)[0]
		effect := env.effect()

		env.deleteAndExpectGone(ctx, policy)

		Expect(env.runs()).To(BeFalse(), "the policy is enabled")
		Expect(env.effect()).To(Equal(effect), "the other fields")
		Expect(env.drainEvents()).To(MatchRegexp("Normal LeftInHarbor .* disabled"))
		Expect(planned.Action).To(Equal(lifecycle.Disable))
		Expect(planned.Warnings).To(ContainElement(ContainSubstring("disabled")))
	},
		Entry("if it enabled a webhook", Label("guard"), webhook, false, `,"enabled":true`),
		Entry("if it gave a webhook another target", webhook, true, toPartner),
		Entry("if it gave a webhook other events", webhook, true, `,"eventTypes":["PULL_ARTIFACT"]`),
		Entry("if it enabled a replication", replication, false, `,"enabled":true`),
		Entry("if it gave a replication other filters", Label("guard"), replication, true, allImages),
		Entry("if it gave a replication another namespace", replication, true, `,"destNamespace":"copy"`),
		Entry("if it made a replication start by itself", replication, true, `,"trigger":{"type":"event_based"}`),
	)

	DescribeTable("leaves it enabled", func(ctx context.Context, kindName, fields string) {
		env := openPolicyStage(ctx, kindName, true)
		policy := env.adopter(fields)
		env.createReady(ctx, policy)
		Expect(env.planPruning(ctx, env.parents...)[0].Action).To(Equal(lifecycle.Orphan))

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
	},
		Entry("if it described a webhook", webhook, described+`,"enabled":true`),
		Entry("if it slowed a mirror", Label("guard"), replication, described+`,"enabled":true,"speed":10`),
		Entry("with Orphan", webhook, toPartner+`,"deletionPolicy":"Orphan"`),
	)

	It("disables a replication that it sent to another registry", func(ctx context.Context) {
		env := openPolicyStage(ctx, replication, true)
		partner := env.sampleWith("Registry", `"url":`+asJSON(outside+"/partner"))
		partner.SetName("partner")
		policy := env.adopter(`,"destinationRegistryRef":{"name":"partner"}`)
		env.createReady(ctx, partner, policy)

		env.deleteAndExpectGone(ctx, policy)

		Expect(env.runs()).To(BeFalse(), "the policy is enabled")
	})

	It("leaves a policy whose change Harbor refused", func(ctx context.Context) {
		env := openPolicyStage(ctx, webhook, true)
		policy := env.adopter(toPartner)
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadRequest, Times: 1})
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonInvalidSpec)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, policy) })
	})

	It("neither deletes nor abandons a policy that Harbor does not let it disable", func(ctx context.Context) {
		env := openPolicyStage(ctx, webhook, true)
		policy := env.adopter(toPartner)
		env.createReady(ctx, policy)
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusForbidden})
		requestDeletion(ctx, policy)

		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonDeletionBlocked)

		Expect(env.runs()).To(BeTrue(), "the policy is enabled")
	})

	DescribeTable("says how to turn it on after a restore", func(ctx context.Context, kindName, fields string) {
		env := openPolicyStage(ctx, kindName, true)
		old := env.adopter(fields)
		env.createReady(ctx, old)
		env.deleteAndExpectGone(ctx, old)

		policy := env.adopter(fields)
		env.expectNoWrites(func() { env.createReady(ctx, policy) })
		Expect(env.drainEvents()).To(MatchRegexp("Warning Inactive .*set spec.enabled to true"))
		env.reconcileWithoutWrites(ctx, policy)
		Expect(env.drainEvents()).To(BeEmpty())

		patchSpec(ctx, policy, `"enabled":true`)
		env.reconcileToReady(ctx, policy)
		Expect(env.runs()).To(BeTrue(), "the policy is enabled")
		expectNoCondition(policy, "Inactive")
	},
		Entry("for a webhook", webhook, toPartner),
		Entry("for a replication", replication, allImages),
	)

	DescribeTable("goes by the spec if the status records no effect",
		func(ctx context.Context, kindName, fields string, wantEnabled bool) {
			env := openPolicyStage(ctx, kindName, true)
			policy := env.adopter(fields)
			env.createReady(ctx, policy)
			patchStatus(ctx, policy, `"ownership":{"effect":null}`)
			env.reconcileWithoutWrites(ctx, policy)

			env.deleteAndExpectGone(ctx, policy)

			Expect(env.runs()).To(Equal(wantEnabled), "the policy is enabled")
		},
		Entry("for a webhook with targets", webhook, toPartner, false),
		Entry("for a webhook with a description", webhook, described, true),
		Entry("for a replication with enabled", replication, `,"enabled":true`, false),
		Entry("for a replication with filters", replication, allImages, false),
		Entry("for a replication with a description", replication, described, true),
	)
})

// policyStage has one retention, webhook or replication policy that a person has made in Harbor.
type policyStage struct {
	*stage

	kindName string
	// parents are the resources to which an adopter refers.
	parents []lifecycle.Managed
}

// openPolicyStage makes the policy. A retention policy that runs has a schedule, and the others are enabled.
func openPolicyStage(ctx context.Context, kindName string, runs bool) *policyStage {
	GinkgoHelper()

	s := &policyStage{stage: open(ctx), kindName: kindName}
	s.parents = []lifecycle.Managed{s.alphaProject(), s.upstreamRegistry()}
	s.createReady(ctx, s.parents...)

	post := func(path, body string) {
		Expect(s.asAdmin().Post(ctx, path, json.RawMessage(body), nil)).NotTo(BeEmpty())
	}
	switch kindName {
	case "WebhookPolicy":
		post("/projects/alpha/webhook/policies", `{"name":"hook","event_types":["PUSH_ARTIFACT"],
			"targets":[{"type":"http","address":"https://ci.example.com/","auth_header":"Bearer example"}]}`)
	case "ReplicationPolicy":
		post("/replication/policies", fmt.Sprintf(`{"name":"mirror","dest_registry":{"id":%s},
			"trigger":{"type":"manual"},"filters":[{"type":"name","value":"alpha/**"}]}`, s.parents[1].GetRemoteID()))
	default:
		s.createPolicyByHand(ctx, s.parents[0].(*v1alpha1.Project), everyTag)
	}

	s.setRuns(runs)
	return s
}

// adopter returns a resource that adopts the policy without changing it, except for the further spec fields.
func (s *policyStage) adopter(fields string) lifecycle.Managed {
	var resource lifecycle.Managed
	var required string
	switch s.kindName {
	case "WebhookPolicy":
		resource = &v1alpha1.WebhookPolicy{ObjectMeta: s.at("policy")}
		required = `"name":"hook","projectRef":{"name":"alpha"},"eventTypes":["PUSH_ARTIFACT"]`
	case "ReplicationPolicy":
		resource = &v1alpha1.ReplicationPolicy{ObjectMeta: s.at("policy")}
		required = `"name":"mirror","destinationRegistryRef":{"name":"upstream"}`
	default:
		resource = &v1alpha1.RetentionPolicy{ObjectMeta: s.at("policy")}
		required = `"projectRef":{"name":"alpha"},` + ruleKeeping(everyTag)
	}

	withSpec(resource, `"harborConnectionRef":{"name":"harbor"},`+required)
	return withSpec(resource, adopting+fields)
}

func (s *policyStage) sort() string { return s.samples()[s.kindName].sort }

// runs reports whether Harbor acts on the policy by itself.
func (s *policyStage) runs() bool {
	if s.kindName == "RetentionPolicy" {
		return s.scheduleInHarbor() != ""
	}
	return s.harbor.Objects(s.sort())[0]["enabled"] == true
}

// setRuns turns the policy on or off, as a person does in Harbor.
func (s *policyStage) setRuns(runs bool) {
	s.harbor.Change(s.sort(), func(stored fakeharbor.Object) {
		if s.kindName != "RetentionPolicy" {
			stored["enabled"] = runs
			return
		}

		settings := stored["trigger"].(fakeharbor.Object)["settings"].(fakeharbor.Object)
		settings["cron"] = map[bool]string{true: yearly, false: noSchedule}[runs]
	})
}

// effect describes what the policy deletes or sends, and where to.
func (s *policyStage) effect() string {
	if s.kindName == "RetentionPolicy" {
		rules, _ := s.retentionInHarbor()
		return asJSON(rules)
	}

	stored := s.harbor.Objects(s.sort())[0]
	destination, _ := stored["dest_registry"].(fakeharbor.Object)
	return asJSON([]any{
		stored["targets"], stored["event_types"], stored["filters"], stored["dest_namespace"], destination["id"],
	})
}

// planPruning plans the deletion of all resources but the given ones.
func (s *stage) planPruning(ctx context.Context, remaining ...lifecycle.Managed) []plan.Entry {
	GinkgoHelper()

	return s.planWithOptions(ctx, plan.Options{Prune: true}, remaining)
}
