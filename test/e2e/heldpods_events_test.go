//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
)

// This file acts as the kubelet for the spec in replay_test.go: it turns the events of a history into states of pods.

// apply makes an event happen to the pods, and waits until Kubernetes has reacted.
func (h *heldPods) apply(ctx context.Context, event sim.Event) {
	switch event.Kind {
	case sim.Wait:
		h.now = h.now.Add(time.Duration(event.N) * time.Minute)
	case sim.Progress:
		h.progress(ctx)
	case sim.Break:
		h.takeDown(ctx, event.Text)
	case sim.Mend:
		clear(h.broken)
		for uid := range h.faults {
			h.faults[uid] = sim.Mend
		}
	case sim.Fail, sim.Hang, sim.NoImage, sim.Evict:
		for _, pod := range h.jobPods(ctx) {
			if h.faults[pod.UID] == "" {
				h.injectFault(ctx, pod, event.Kind)
			}
		}
	case sim.DeleteFailed:
		for _, job := range h.list(ctx, "batch/v1/Job") {
			if state, _ := readiness.CheckJob(job); state == readiness.Failed {
				withPods := client.PropagationPolicy(metav1.DeletePropagationBackground)
				Expect(cluster.Delete(ctx, job, withPods)).To(Succeed())
			}
		}
	}
	h.awaitControllers(ctx)
}

// progress lets the pods start that can, until their workloads are rolled out, and then ends those of Jobs.
func (h *heldPods) progress(ctx context.Context) {
	gitalyDown := h.rollOutWorkloads(ctx)

	for _, pod := range h.jobPods(ctx) {
		switch fault := h.faults[pod.UID]; {
		case fault == sim.Hang, fault == sim.NoImage, neverStarts(pod):
			// The pod stays as it is.
		case gitalyDown && strings.HasPrefix(pod.Name, "instance-backup-"):
			h.exit(ctx, pod, 1)
		default:
			h.exit(ctx, pod, 0)
		}
	}
	h.awaitControllers(ctx)
}

// rollOutWorkloads starts pods until each workload is ready, broken or paused. It reports whether Gitaly is broken.
func (h *heldPods) rollOutWorkloads(ctx context.Context) (gitalyDown bool) {
	h.await(ctx, func(g Gomega) {
		for _, pod := range h.workloadPods(ctx) {
			isHeld := pod.Annotations[simulated] != ""
			if isHeld && !h.broken[pod.Labels["app"]] && !neverStarts(pod) {
				g.Expect(cluster.Patch(ctx, &pod, annotationPatch(simulated, "null"))).To(Succeed())
			}
		}

		for _, workload := range h.workloads(ctx) {
			var template corev1.PodTemplateSpec
			written, _, _ := unstructured.NestedMap(workload.Object, "spec", "template")
			g.Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(written, &template)).To(Succeed())

			app := template.Labels["app"]
			stuck := h.broken[app] || sim.Breaks(valuesNumber(template.Spec), app)
			if stuck && app == "gitaly" {
				gitalyDown = true
			}

			paused, _, _ := unstructured.NestedBool(workload.Object, "spec", "paused")
			ready, message := readiness.Check(workload)
			g.Expect(ready || stuck || paused).To(BeTrue(), message)
		}
	})
	return gitalyDown
}

// takeDown makes the pods of a workload unready, and keeps them so.
func (h *heldPods) takeDown(ctx context.Context, app string) {
	const notReady = `{"status":{"conditions":[{"type":"Ready","status":"False"}]}}`
	unready := client.RawPatch(types.StrategicMergePatchType, []byte(notReady))

	h.broken[app] = true
	h.await(ctx, func(g Gomega) {
		for _, pod := range h.workloadPods(ctx) {
			if pod.Labels["app"] == app {
				g.Expect(cluster.Patch(ctx, &pod, annotationPatch(simulated, `"hang"`))).To(Succeed())
				g.Expect(cluster.Status().Patch(ctx, &pod, unready)).To(Succeed())
			}
		}
		for _, workload := range h.workloads(ctx) {
			if workload.GetLabels()["app"] == app {
				g.Expect(readiness.Down(workload)).To(BeTrue(), "%s still serves", workload.GetName())
			}
		}
	})
}

// injectFault makes the pod of a Job fail, hang, miss its image or be evicted.
func (h *heldPods) injectFault(ctx context.Context, pod corev1.Pod, fault sim.Kind) {
	h.faults[pod.UID] = fault

	switch fault {
	case sim.Fail:
		h.exit(ctx, pod, 1)
	case sim.Hang:
		started := &corev1.ContainerStateRunning{StartedAt: metav1.Now()}
		h.setState(ctx, pod, corev1.PodRunning, corev1.ContainerState{Running: started})
	case sim.NoImage:
		waiting := &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}
		h.setState(ctx, pod, corev1.PodPending, corev1.ContainerState{Waiting: waiting})
	case sim.Evict:
		err := cluster.SubResource("eviction").Create(ctx, &pod, &policyv1.Eviction{})
		Expect(client.IgnoreNotFound(err)).To(Succeed())
	}
}

// exit ends a pod with an exit code, at the time of the history.
func (h *heldPods) exit(ctx context.Context, pod corev1.Pod, code int32) {
	// The operator takes the end of a preflight or backup to be its annotation created-at plus its real duration.
	for _, job := range h.list(ctx, "batch/v1/Job") {
		step := v2alpha1.UpgradeStep(job.GetLabels()[upgrade.LabelPreparation])
		if step.Prepares() && metav1.IsControlledBy(&pod, job) {
			created := h.now.Add(-time.Since(job.GetCreationTimestamp().Time)).Format(time.RFC3339)
			backdate := annotationPatch("operator.gitlab.com/created-at", strconv.Quote(created))
			Expect(cluster.Patch(ctx, job, backdate)).To(Succeed())
		}
	}

	phase := corev1.PodSucceeded
	if code != 0 {
		phase = corev1.PodFailed
	}
	terminated := &corev1.ContainerStateTerminated{ExitCode: code, FinishedAt: metav1.Now()}
	h.setState(ctx, pod, phase, corev1.ContainerState{Terminated: terminated})
}

// setState writes the phase of a pod and the state of its containers, unless the pod is gone with its Job.
func (h *heldPods) setState(ctx context.Context, pod corev1.Pod, phase corev1.PodPhase, state corev1.ContainerState) {
	next := pod.DeepCopy()
	next.Status.Phase = phase
	for i := range next.Status.ContainerStatuses {
		next.Status.ContainerStatuses[i].State = state
	}
	Expect(client.IgnoreNotFound(cluster.Status().Patch(ctx, next, client.MergeFrom(&pod)))).To(Succeed())
}

// awaitControllers waits until each workload's controller has seen it, and each unfinished Job has a pod on a node.
func (h *heldPods) awaitControllers(ctx context.Context) {
	h.await(ctx, func(g Gomega) {
		for _, workload := range h.workloads(ctx) {
			seen, _, _ := unstructured.NestedInt64(workload.Object, "status", "observedGeneration")
			g.Expect(seen).To(Equal(workload.GetGeneration()), workload.GetName())
		}

		pods := h.jobPods(ctx)
		for _, job := range h.list(ctx, "batch/v1/Job") {
			g.Expect(job.GetDeletionTimestamp()).To(BeNil(), job.GetName())
			if state, _ := readiness.CheckJob(job); state != readiness.Running {
				continue
			}

			index := slices.IndexFunc(pods, func(pod corev1.Pod) bool {
				return metav1.IsControlledBy(&pod, job) && len(pod.Status.ContainerStatuses) > 0
			})
			g.Expect(index).NotTo(Equal(-1), "Job %s has no pod", job.GetName())
			if pod := pods[index]; neverStarts(pod) && h.faults[pod.UID] == "" {
				h.injectFault(ctx, pod, sim.NoImage)
			}
		}
	})
}
