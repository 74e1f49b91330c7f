package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// An upgrade goes through each minor: from 10.3.0 to 10.4.1, and then to 10.5.0. It checks the health of the instance
// at both ends of each, unless an annotation waives that. RanVersion is the chart that was begun last, and Version the
// chart that was completed last.
var _ = Describe("The upgrade of an unhealthy instance", func() {
	It("begins and completes only with an annotation, and migrates only after Gitaly", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.setValues(ctx, `
extraResources:
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: registry-migrations}
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: a, image: a}]
`)

		By("not beginning while Gitaly is down")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("StatefulSet instance-gitaly"))
		Expect(gitlab.read(ctx).Status.RanVersion()).To(Equal("10.3.0"), "the chart that was begun last")

		By("beginning with the annotation, but not migrating without Gitaly")
		gitlab.annotateAsAdvised(ctx, message)
		core := gitlab.reconcileTwice(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"), "the chart that was begun last")
		message = expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonUpgrading)
		Expect(message).To(ContainSubstring("instance-gitaly"))
		Expect(gitlab.upgradeMigrationJobs(ctx)).To(BeEmpty())

		By("not completing 10.4.1 while a Job of the chart has failed")
		gitlab.failJob(ctx, "registry-migrations")
		const enoughForAllSteps = 10
		for range enoughForAllSteps {
			gitlab.finishJobsAndRollouts(ctx)
			core = gitlab.reconcile(ctx)
		}
		Expect(core.Status.Version).To(Equal("10.3.0"))
		message = expectFalse(core, v2alpha1.ConditionProgressing, v2alpha1.ReasonJobFailed)
		Expect(message).To(ContainSubstring("kubectl delete job -n %s registry-migrations", gitlab.namespace))

		By("completing it with the annotation")
		gitlab.annotateAsAdvised(ctx, message)
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))

		By("not going on to 10.5.0, which the annotation does not cover")
		message = gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("registry-migrations failed"))
	})

	It("does not begin if a workload and the last-applied Secret are both deleted", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.deleteSecret(ctx, lastAppliedSecret)
		mustDelete(ctx, gitlab.webservice(ctx))
		gitlab.restartOperator()

		gitlab.setVersion(ctx, "10.4.1")
		message := gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring(webservice))
		Expect(gitlab.read(ctx).Status.RanVersion()).To(Equal("10.3.0"), "the chart that was begun last")
	})
})
