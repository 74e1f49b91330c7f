package gitlabcore_test

import (
	"context"
	"os"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
)

var _ = Describe("A first installation that the previous release has begun", func() {
	It("counts as having data, keeps its pods, and finishes", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.5.0")
		gitlab.createServerSecrets(ctx)
		gitlab.beginInstallationUnderPreviousRelease(ctx)
		workloads := gitlab.workloadStates(ctx)

		By("updating the operator before any pod has started")
		gitlab.restartWithTwinCharts()
		gitlab.reconcileTwice(ctx)
		Expect(gitlab.outageAfter(ctx, time.Hour)).To(BeEmpty())
		Expect(gitlab.workloadStates(ctx)).To(Equal(workloads))

		By("refusing another database, because the records cannot tell whether GitLab has served")
		Expect(gitlab.editAndListDataDetached(ctx, correctedDatabase)).To(ConsistOf("error"))
		gitlab.setValues(ctx, "global: {psql: null}")

		By("finishing the installation")
		gitlab.install(ctx)
		expectReady(gitlab.reconcile(ctx))

		By("reporting an outage from then on")
		gitlab.makePodsUnavailable(ctx, "sidekiq")
		gitlab.reconcile(ctx)
		Expect(gitlab.outageAfter(ctx, time.Hour)).To(ContainSubstring("sidekiq"))
	})
})

// beginInstallationUnderPreviousRelease has PREVIOUS_MANAGER apply the release, and starts no pod. Without that
// variable, this operator applies it, and the keys that the previous release does not write are removed.
func (i *instance) beginInstallationUnderPreviousRelease(ctx context.Context) {
	GinkgoHelper()
	if os.Getenv("PREVIOUS_MANAGER") == "" {
		i.restartWithTwinCharts()
		i.reconcileTwice(ctx)
		i.removeServedComponents(ctx)
		record := &corev1.ConfigMap{ObjectMeta: objectMeta(i.namespace, versionRecord)}
		mustPatch(ctx, record, "data: {targetVersion: null}")
		return
	}

	admin := newAdmin(ctx)
	admin.namespace = i.namespace
	stop := (&twin{administrator: admin}).startPreviousManager(ctx, twinCharts())
	defer stop()

	appliedVersion := func() string { return i.read(ctx).Status.Version }
	Eventually(appliedVersion).WithTimeout(woken).WithPolling(200 * time.Millisecond).ShouldNot(BeEmpty())
}
