package harbor_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// No webhook runs in this suite, so each resource is like one that was stored before the check existed.
// These specs never use a real Harbor, because a failure would hang its job service.
var _ = DescribeTableSubtree("A stored cron that never fires", func(kind, fields string) {
	const never = "0 0 3 31 2 *"
	withCron := func(cron string) string { return strings.Replace(fields, "CRON", cron, 1) }

	var (
		env      *stage
		fixture  sample
		resource lifecycle.Managed
	)
	replaceCronInHarbor := func(old, cron string) {
		env.harbor.Change(fixture.sort, func(o fakeharbor.Object) { replaceText(o, old, cron) })
	}

	BeforeEach(func(ctx context.Context) {
		env = openSimulated(ctx, fakeharbor.Patched215)
		fixture = env.samples()[kind]
		resource = fixture.object
		for _, parent := range fixture.needs {
			env.createReady(ctx, parent.object)
		}
	})

	It("is not sent to Harbor until it is corrected", func(ctx context.Context) {
		withSpec(resource, withCron(never))

		env.expectNoWrites(func() { env.createExpectingReason(ctx, resource, v1alpha1.ReasonInvalidSpec) })
		Expect(readyMessage(resource)).To(ContainSubstring("never fires"))
		Expect(env.planOf(ctx, resource)[0].Action).To(Equal(plan.Blocked))

		patchSpec(ctx, resource, withCron(yearly))
		env.reconcileToReady(ctx, resource)
	})

	Context("that Harbor already has", func() {
		BeforeEach(func(ctx context.Context) {
			env.createReady(ctx, withSpec(resource, withCron(yearly)))
			replaceCronInHarbor(yearly, never)
			patchSpec(ctx, resource, withCron(never))
		})

		It("gets a warning, and its resource can be edited and deleted", func(ctx context.Context) {
			env.reconcileWithoutWrites(ctx, resource)
			expectConditionMessage(resource, v1alpha1.ConditionSpecWarning, "never fires")

			fixture.change(resource)
			withSpec(resource, withCron(never))
			Expect(w.Live.Update(ctx, resource)).To(Succeed())
			env.reconcileToReady(ctx, resource)

			deleteAndExpectCleanup(ctx, env, fixture)
		})

		It("is named by the import, which leaves its object out", func(ctx context.Context) {
			result, _, _ := env.runImport(ctx, noNamespace)

			Expect(result.Omitted).To(ContainElement(MatchRegexp("^" + kind + " .*never fires")))
		})

		It("does not come back after a person has corrected it in Harbor", func(ctx context.Context) {
			replaceCronInHarbor(never, yearly)

			env.expectNoWrites(func() { env.reconcileExpecting(ctx, resource, v1alpha1.ReasonInvalidSpec) })
		})
	})
},
	Entry("of a GCSchedule", "GCSchedule", `"schedule":{"type":"Custom","cron":"CRON"}`),
	Entry("of a PurgeAuditSchedule", "PurgeAuditSchedule", `"schedule":{"type":"Custom","cron":"CRON"}`),
	Entry("of a ScanAllSchedule", "ScanAllSchedule", `"schedule":{"type":"Custom","cron":"CRON"}`),
	Entry("of a RetentionPolicy", "RetentionPolicy", `"trigger":{"settings":{"cron":"CRON"}}`),
	Entry("of a ReplicationPolicy", "ReplicationPolicy", `"trigger":{"type":"scheduled","settings":{"cron":"CRON"}}`),
)

// replaceText replaces a value at any depth of an object.
func replaceText(object fakeharbor.Object, old, replacement string) {
	for key, value := range object {
		if child, isObject := value.(fakeharbor.Object); isObject {
			replaceText(child, old, replacement)
		} else if value == old {
			object[key] = replacement
		}
	}
}
