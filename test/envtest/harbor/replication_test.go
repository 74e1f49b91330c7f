package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// status.ownership.managed lists the fields that the spec has set. Any other value in Harbor may be a person's.
var _ = Describe("On any Harbor, a field that is removed from a ReplicationPolicy", func() {
	It("is reset only if it was recorded as managed", func(ctx context.Context) {
		const (
			set     = `"replicateDeletion":true,"override":true,"speed":100`
			removed = `"replicateDeletion":null,"override":null,"speed":null`
		)
		env, fixture := begin(ctx, "ReplicationPolicy")
		policy := withSpec(fixture.object, set)
		env.createReady(ctx, policy)

		By("resetting recorded fields")
		patchSpec(ctx, policy, removed)
		env.reconcileToReady(ctx, policy)
		live := env.objectsInHarbor(fixture)[0]
		for _, field := range []string{"deletion", "override", "speed"} { // The names in Harbor's API.
			Expect(live[field]).To(BeZero(), "%s in Harbor", field)
		}
		expectNoCondition(policy, v1alpha1.ConditionUnmanagedFields)

		By("only reporting fields without a record, as an earlier operator leaves them")
		patchSpec(ctx, policy, set)
		env.reconcileToReady(ctx, policy)
		patchSpec(ctx, policy, removed)
		patchStatus(ctx, policy, `"ownership":{"managed":null}`)
		for range 2 { // The report must outlast the reconcile that records the managed fields anew.
			env.reconcileWithoutWrites(ctx, policy)
		}
		expectConditionMessage(policy, v1alpha1.ConditionUnmanagedFields, "replicateDeletion, override, speed;")
	})
})

// Harbor replicates only from or to itself. The sample policy pulls from the remote Registry upstream.
var _ = Describe("A ReplicationPolicy with a source and a destination", func() {
	It("is accepted only if one of them is this Harbor", func(ctx context.Context) {
		env, fixture := begin(ctx, "ReplicationPolicy")

		By("refusing two remote registries")
		both := withSpec(
			fixture.object,
			`"destinationRegistryRef":{"name":"upstream"},"filters":[{"decoration":"matches"}]`,
		)
		env.createExpectingReason(ctx, both, v1alpha1.ReasonInvalidSpec)

		By("accepting the source alone")
		patchSpec(ctx, both, `"destinationRegistryRef":null`)
		env.reconcileToReady(ctx, both)

		By("accepting this Harbor as the source")
		self := withSpec(env.upstreamRegistry(), `"url":"`+env.harbor.URL+`"`)
		self.SetName("self")
		env.createReady(ctx, self)
		push := env.sampleWith("ReplicationPolicy",
			`"sourceRegistryRef":{"name":"self"},"destinationRegistryRef":{"name":"upstream"}`)
		push.SetName("push")
		env.createReady(ctx, push)

		By("treating that source like none")
		patchSpec(ctx, push, `"sourceRegistryRef":null`)
		env.reconcileWithoutWrites(ctx, push)
	})
})
