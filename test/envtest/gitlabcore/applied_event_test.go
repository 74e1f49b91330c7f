package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("The event Applied", func() {
	It("is sent once for each change, and names the workloads that restart", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)

		By("changing a pod template")
		gitlab.setStorageVolumes(ctx, emptyVolume+", "+extraVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.reconcileTwice(ctx)
		gitlab.expectApplied(ctx, "10.3.0; restarts StatefulSet storage")

		By("adding an object that no pod reads")
		gitlab.setStorageVolumes(ctx, emptyVolume+", "+extraVolume, configMapWithText("note", "private"))
		gitlab.reconcileTwice(ctx)
		gitlab.expectApplied(ctx, "10.3.0; no workload restarts")

		By("only pruning that object")
		gitlab.setStorageVolumes(ctx, emptyVolume+", "+extraVolume)
		gitlab.reconcileTwice(ctx)
		gitlab.expectApplied(ctx, "10.3.0; no workload restarts")
	})

	It("is not sent by an idle instance, a restarted operator or a correction of drift", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)

		gitlab.advanceClock(time.Hour)
		gitlab.reconcileTwice(ctx)

		storage := &appsv1.StatefulSet{ObjectMeta: objectMeta(gitlab.namespace, "storage")}
		mustPatch(ctx, storage, "spec: {template: {spec: {containers: [{name: gitaly, image: 'other:1'}]}}}")
		gitlab.restartOperator()
		gitlab.reconcileTwice(ctx)

		gitlab.mustGet(ctx, storage, "storage")
		Expect(storage.Spec.Template.Spec.Containers[0].Image).To(Equal("gitaly:1"))
		gitlab.expectEvents(v2alpha1.EventApplied, BeEmpty())
	})

	It("waits until an apply that has failed succeeds, and forgets no restart", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		foreign := gitlab.newConfigMap("note", nil)
		mustCreate(ctx, foreign)

		gitlab.setStorageVolumes(ctx, emptyVolume+", "+extraVolume, configMapWithText("note", "private"))
		gitlab.fails(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
		gitlab.expectEvents(v2alpha1.EventApplied, BeEmpty())

		mustDelete(ctx, foreign)
		gitlab.advanceClock(time.Minute)
		gitlab.reconcileTwice(ctx)
		gitlab.expectApplied(ctx, "10.3.0; restarts StatefulSet storage")
	})

	It("names a postponed workload when its Secret arrives", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.reconcileTwice(ctx)
		gitlab.expectEvents(v2alpha1.EventApplied, Not(ContainElement(ContainSubstring("storage"))))

		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.reconcileTwice(ctx)
		gitlab.expectApplied(ctx, "10.3.0; restarts StatefulSet storage")
	})

	It("is sent once for all steps of an upgrade", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.discardEvents()

		gitlab.setVersion(ctx, "10.4.0")
		gitlab.finishUpgrade(ctx)
		gitlab.reconcileTwice(ctx)

		gitlab.expectEvents(v2alpha1.EventApplied, ConsistOf(And(
			ContainSubstring("with chart gitlab 10.4.0; restarts "),
			ContainSubstring("Deployment "+webservice),
		)))
	})
})

// expectApplied expects exactly one new event Applied, for the current generation. The suffix begins with the version.
func (i *instance) expectApplied(ctx context.Context, suffix string) {
	GinkgoHelper()
	want := fmt.Sprintf("Normal Applied applied generation %d with chart gitlab %s", i.read(ctx).Generation, suffix)
	i.expectEvents(v2alpha1.EventApplied, ConsistOf(want))
}
