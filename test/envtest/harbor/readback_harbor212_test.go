package harbor_test

import (
	"context"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Each spec asks Harbor 2.12 for something that it lacks, expects a message that says so, and then upgrades Harbor.
var _ = Describe("Reading back: Harbor 2.12", func() {
	// The content of the CA does not matter here, so the connection's Secret stands in for it.
	const privateCA = `"caCertificateRef":{"name":"harbor","key":"access_secret"}`

	var env *stage

	BeforeEach(func(ctx context.Context) { env = openSimulated(ctx, fakeharbor.Release212) })

	DescribeTable(
		"drops a field that arrives with 2.15",
		func(ctx context.Context, kindName, fields, wantField string) {
			fixture := env.samples()[kindName]
			env.createReady(ctx, fixture.withParents()...)

			By("reporting the field that Harbor silently drops, without writing it again")
			patchSpec(ctx, fixture.object, fields)
			Expect(env.reconcileExpectingNotStored(ctx, fixture.object)).To(ContainSubstring(wantField))
			env.expectNoWrites(func() { env.reconcileExpectingNotStored(ctx, fixture.object) })

			By("storing it after the upgrade")
			env.harbor.SetVersion(fakeharbor.Release215)
			env.reconcileToReady(ctx, fixture.object)
			env.reconcileWithoutWrites(ctx, fixture.object)
		},
		Entry("of a registry", "Registry", privateCA, "spec.caCertificate"),
		Entry("of garbage collection", "GCSchedule", `"parameters":{"delete_tag":true}`, "spec.parameters.delete_tag"),
		Entry(
			"of a replication",
			"ReplicationPolicy",
			`"singleActiveReplication":true`,
			"spec.singleActiveReplication",
		),
	)

	// The spec selects audit logs by the event type pull_artifact. Harbor 2.12 selects them only by operation.
	DescribeTable("keeps its purge schedule until the upgrade", func(ctx context.Context, stored fakeharbor.Object) {
		stored["audit_retention_hour"] = 168
		stored["include_operations"] = "create,delete,pull"
		Expect(env.asAdmin().Put(ctx, "/system/purgeaudit/schedule", fakeharbor.Object{
			"schedule": fakeharbor.Object{"type": "Daily", "cron": "0 0 0 * * *"}, "parameters": stored,
		})).To(Succeed())
		before := env.harbor.Objects("purgeaudit")

		By("refusing to adopt the schedule")
		purge := env.sampleWith("PurgeAuditSchedule", adopting)
		env.createExpectingReason(ctx, purge, v1alpha1.ReasonInvalidSpec)
		Expect(readyMessage(purge)).To(nameVersionAndSay("needs Harbor 2.13"))
		Expect(env.harbor.Objects("purgeaudit")).To(Equal(before))

		By("adopting it after the upgrade")
		env.harbor.SetVersion(fakeharbor.Release215)
		env.reconcileToReady(ctx, purge)
		Expect(env.harbor.Objects("purgeaudit")[0]["parameters"]).
			To(HaveKeyWithValue("include_event_types", "pull_artifact"))
		env.reconcileWithoutWrites(ctx, purge)
	},
		Entry("as a person set it", fakeharbor.Object{}),
		Entry("with event types that it shows but ignores", fakeharbor.Object{"include_event_types": "pull_artifact"}),
	)

	It("is named when a registry needs its private CA", func(ctx context.Context) {
		// The simulator reaches a host of this name only with a stored CA.
		registry := withSpec(env.upstreamRegistry(), privateCA+`,"url":"https://`+fakeharbor.PrivateCA+`.example.com"`)
		env.createAndReconcile(ctx, registry)
		Expect(readyMessage(registry)).To(nameVersionAndSay("before 2.15"))

		env.harbor.SetVersion(fakeharbor.Release215)
		env.reconcileToReady(ctx, registry)
	})

	It("is named when a robot may not create a robot", func(ctx context.Context) {
		env.connectAs(ctx, fakeharbor.Robot)
		env.createReady(ctx, env.alphaProject())

		robot := env.robot("puller")
		env.createExpectingReason(ctx, robot, v1alpha1.ReasonForbidden)
		Expect(readyMessage(robot)).To(nameVersionAndSay("needs Harbor 2.14.1"))

		env.harbor.SetVersion(fakeharbor.Release215)
		env.reconcileToReady(ctx, robot)
	})
})

// nameVersionAndSay matches a message that names the simulated version, v2.12.4, and then has a text.
func nameVersionAndSay(text string) OmegaMatcher {
	return MatchRegexp(`v2\.12\.4.*` + regexp.QuoteMeta(text))
}
