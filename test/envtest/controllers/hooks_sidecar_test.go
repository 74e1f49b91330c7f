package controllers_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
)

// The sidecar of a service mesh never exits, so Kubernetes never marks the hook's Job as complete.
var _ = Describe("A hook whose pod has an injected sidecar", func() {
	It("completes when its own container exits, and its Job is suspended", func(ctx SpecContext) {
		const weight, defaultDeletePolicy = "0", ""
		executor := newHookPlace(ctx)
		chartHooks := hooks(hookJob("secrets", weight, defaultDeletePolicy))

		By("creating the Job, and waiting for it")
		executor.waits(ctx, chartHooks)

		By("giving it a pod whose own container has succeeded, while the sidecar still runs")
		template := executor.job(ctx, "secrets").Spec.Template
		pod := &corev1.Pod{
			Namespace: executor.run.Release.Namespace,
			Name:      "secrets",
			Labels:    template.Labels,
			Spec:      template.Spec,
		}
		sidecar := corev1.Container{Name: "mesh", Image: "registry.invalid/mesh"}
		pod.Spec.Containers = append(pod.Spec.Containers, sidecar)
		Expect(live.Create(ctx, pod)).To(Succeed())
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "work", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
			{Name: "mesh", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}
		Expect(live.Status().Update(ctx, pod)).To(Succeed())

		By("completing the hook, and suspending the Job to stop the sidecar")
		executor.completes(ctx, chartHooks)
		Expect(executor.job(ctx, "secrets").Spec.Suspend).To(HaveValue(BeTrue()), "spec.suspend of the Job")

		By("staying complete when the pod is gone")
		Expect(live.Delete(ctx, pod)).To(Succeed())
		executor.completes(ctx, chartHooks)
	})
})
