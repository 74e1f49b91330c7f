package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("An instance that stops serving", func() {
	It("reports one outage with its cause, until it serves again", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)

		By("leaving the only Gitaly pod without a node, which an ordinary restart does too")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.createUnschedulableStoragePod(ctx)
		Expect(gitlab.outageAfter(ctx, 0)).To(BeEmpty())
		Expect(gitlab.outageAfter(ctx, 30*time.Second)).To(BeEmpty())

		By("reporting the outage, also if the operator has restarted meanwhile")
		gitlab.restartOperator()
		outage := gitlab.outageAfter(ctx, 30*time.Second)
		Expect(outage).To(HavePrefix("StatefulSet storage is down: Unschedulable: no node matches the selector"))
		Expect(gitlab.read(ctx).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		gitlab.expectEvents(v2alpha1.EventOutage, ConsistOf("Warning Outage "+outage))

		By("keeping the outage without another event, although the next pod shows no failure yet")
		mustDelete(ctx, &corev1.Pod{ObjectMeta: objectMeta(gitlab.namespace, "storage-0")})
		Expect(gitlab.outageAfter(ctx, 30*time.Second)).To(ContainSubstring(" is down"))
		gitlab.expectReconcileToWriteNothing(ctx)
		gitlab.expectEvents(v2alpha1.EventOutage, BeEmpty())

		By("ending the outage")
		gitlab.finishRollouts(ctx)
		Expect(gitlab.reconcile(ctx).Status.Interruption).To(BeNil())
	})

	It("gives a restart that shows no failure ten minutes", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.reconcile(ctx)

		Expect(gitlab.outageAfter(ctx, 9*time.Minute)).To(BeEmpty())
		gitlab.expectEvents(v2alpha1.EventOutage, BeEmpty())

		Expect(gitlab.outageAfter(ctx, time.Minute)).To(ContainSubstring("is down"))
	})

	It("reports an outage while a change is refused", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		gitlab.setVersion(ctx, "10.2.1")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.createUnschedulableStoragePod(ctx)
		gitlab.reconcile(ctx)

		Expect(gitlab.outageAfter(ctx, time.Minute)).To(ContainSubstring("Unschedulable"))
	})

	It("names the cause of the workload that is down, not that of another", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		mustPatch(ctx, gitlab.webservice(ctx), "spec: {replicas: 0}")
		gitlab.reconcile(ctx)
		gitlab.finishRollouts(ctx)
		gitlab.makePodsUnavailable(ctx, "toolbox")
		gitlab.reconcile(ctx)

		want := "Deployment " + webservice + " is down: it is scaled to zero replicas"
		Expect(gitlab.outageAfter(ctx, time.Minute)).To(Equal(want))
	})

	It("has no outage before it has served", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.3.0")
		gitlab.setStorageVolumes(ctx, emptyVolume)
		gitlab.createUnschedulableStoragePod(ctx)
		gitlab.reconcileTwice(ctx)

		Expect(gitlab.outageAfter(ctx, time.Hour)).To(BeEmpty())
		expectFalse(gitlab.read(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsNotReady)
	})

	It("has no outage while it is suspended and scaled to zero, nor when it starts again", func(ctx context.Context) {
		gitlab := servingWithStorage(ctx)
		storage := &appsv1.StatefulSet{ObjectMeta: objectMeta(gitlab.namespace, "storage")}
		mustPatch(ctx, gitlab.read(ctx), "spec: {suspend: true}")
		mustPatch(ctx, storage, "spec: {replicas: 0}")
		gitlab.finishRollouts(ctx)
		Expect(gitlab.reconcile(ctx).Status.Serving).To(BeFalse())

		Expect(gitlab.outageAfter(ctx, time.Hour)).To(BeEmpty())

		mustPatch(ctx, storage, "spec: {replicas: 1}")
		mustPatch(ctx, gitlab.read(ctx), "spec: {suspend: false}")
		Expect(gitlab.outageAfter(ctx, time.Hour)).To(BeEmpty())
		gitlab.expectEvents(v2alpha1.EventOutage, BeEmpty())
	})
})

// servingWithStorage returns a Ready instance that has the StatefulSet "storage" as its Gitaly, and no events.
func servingWithStorage(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := runningInstance(ctx, "10.3.0")
	gitlab.setStorageVolumes(ctx, emptyVolume)
	gitlab.reconcileAndStartPods(ctx)
	expectReady(gitlab.reconcile(ctx))
	gitlab.discardEvents()
	return gitlab
}

// createUnschedulableStoragePod creates the pod of the StatefulSet "storage", as the scheduler has rejected it.
func (i *instance) createUnschedulableStoragePod(ctx context.Context) {
	GinkgoHelper()
	pod := &corev1.Pod{
		Namespace: i.namespace,
		Name:      "storage-0",
		Labels:    map[string]string{"storage": "2"},
		Spec:      corev1.PodSpec{Containers: []corev1.Container{{Name: "gitaly", Image: "gitaly:1"}}},
	}
	mustCreate(ctx, pod)

	pod.Status.Conditions = []corev1.PodCondition{{
		Type:    corev1.PodScheduled,
		Status:  corev1.ConditionFalse,
		Reason:  corev1.PodReasonUnschedulable,
		Message: "no node matches the selector",
	}}
	mustUpdateStatus(ctx, pod)
}

// outageAfter lets time pass, reconciles, and returns the outage that the status reports.
func (i *instance) outageAfter(ctx context.Context, elapsed time.Duration) string {
	GinkgoHelper()
	i.advanceClock(elapsed)
	if interruption := i.reconcile(ctx).Status.Interruption; interruption != nil {
		return interruption.Outage
	}
	return ""
}
