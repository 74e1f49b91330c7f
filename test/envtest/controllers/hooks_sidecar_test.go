package controllers_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var _ = Describe("A hook in a mesh", func() {
	It("completes with its own container, and its pod is stopped", func(ctx SpecContext) {
		w := newHookPlace(ctx)
		all := hooks(hookJob("secrets", "0", ""))
		w.waits(ctx, all)
		template := w.job(ctx, "secrets").Spec.Template
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.run.Release.Namespace, Name: "secrets", Labels: template.Labels}, Spec: template.Spec}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "mesh", Image: "registry.invalid/mesh"})
		Expect(live.Create(ctx, pod)).To(Succeed())
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "work", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
			{Name: "mesh", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}
		Expect(live.Status().Update(ctx, pod)).To(Succeed())

		w.completes(ctx, all)
		Expect(w.job(ctx, "secrets").Spec.Suspend).To(HaveValue(BeTrue()))
		Expect(live.Delete(ctx, pod)).To(Succeed())
		w.completes(ctx, all)
	})
})
