//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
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

// labelHeld marks the namespaces whose pods do not start by themselves.
const labelHeld = "portcullis.dev/held"

// holdPods makes the API server give the annotation "hang" to each new pod of such a namespace.
func holdPods(ctx context.Context) {
	for kind, spec := range map[string]string{
		"MutatingAdmissionPolicy": `{"reinvocationPolicy": "Never", "matchConstraints": {"namespaceSelector": {"matchLabels": {"` + labelHeld + `": "true"}},
			"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]},
			"mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{metadata: Object.metadata{annotations: {'` + simulated + `': 'hang'}}}"}}]}`,
		"MutatingAdmissionPolicyBinding": `{"policyName": "hold-pods"}`,
	} {
		o := &unstructured.Unstructured{}
		Expect(o.UnmarshalJSON(fmt.Appendf(nil,
			`{"apiVersion": "admissionregistration.k8s.io/v1", "kind": %q, "metadata": {"name": "hold-pods"}, "spec": %s}`, kind, spec))).To(Succeed())
		Expect(client.IgnoreAlreadyExists(cluster.Create(ctx, o))).To(Succeed())
		DeferCleanup(cluster.Delete, o)
	}
}

// heldPods is a namespace in which the events of a history decide what becomes of each pod. It changes nothing but pods: the status
// of workloads and Jobs is the work of Kubernetes' controllers.
type heldPods struct {
	ns  string
	now time.Time
	// broken has the labels app of the workloads that are down.
	broken map[string]bool
	// faults has Hang or NoImage for the pods of Jobs, and Mend once that is removed.
	faults map[types.UID]sim.Kind
}

func newHeldPods(ctx context.Context) *heldPods {
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "replay-", Labels: map[string]string{labelHeld: "true"}}}
	Expect(cluster.Create(ctx, ns)).To(Succeed())
	h := &heldPods{ns: ns.Name, now: sim.Start(), broken: map[string]bool{}, faults: map[types.UID]sim.Kind{}}
	h.await(ctx, func(g Gomega) {
		pod := &corev1.Pod{ObjectMeta: h.named("trial"), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "trial", Image: "trial"}}}}
		g.Expect(cluster.Create(ctx, pod, client.DryRunAll)).To(Succeed())
		g.Expect(pod.Annotations).To(HaveKey(simulated))
	})
	return h
}

func (h *heldPods) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: h.ns, Name: name}
}

func (h *heldPods) await(ctx context.Context, check func(Gomega)) {
	GinkgoHelper()
	Eventually(check).WithContext(ctx).WithTimeout(4*time.Minute).WithPolling(400*time.Millisecond).Should(Succeed(), "in namespace %s", h.ns)
}

func (h *heldPods) list(ctx context.Context, kinds ...string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(cluster.List(ctx, list, client.InNamespace(h.ns))).To(Succeed())
		for i := range list.Items {
			out = append(out, &list.Items[i])
		}
	}
	return out
}

func (h *heldPods) workloads(ctx context.Context) []*unstructured.Unstructured {
	return h.list(ctx, "apps/v1/Deployment", "apps/v1/StatefulSet")
}

// pods returns those that have not ended and are not being deleted: of Jobs, or else of workloads.
func (h *heldPods) pods(ctx context.Context, ofJobs bool) []corev1.Pod {
	var list corev1.PodList
	Expect(cluster.List(ctx, &list, client.InNamespace(h.ns))).To(Succeed())
	return slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		return ended || pod.DeletionTimestamp != nil || (pod.Spec.RestartPolicy != corev1.RestartPolicyAlways) != ofJobs
	})
}

// valuesOf finds the number of the simulation's values in a pod.
func valuesOf(pod corev1.PodSpec) int {
	for _, c := range pod.Containers {
		if c.Name == "gitaly" {
			return int(c.Resources.Requests.Cpu().MilliValue() % 10)
		}
		if at := slices.IndexFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == "NUMBER" }); at >= 0 {
			n, _ := strconv.Atoi(c.Env[at].Value)
			return n
		}
	}
	return 0
}

func neverStarts(pod corev1.Pod) bool { return sim.Breaks(valuesOf(pod.Spec), pod.Labels["app"]) }

// awaitControllers waits until each workload's controller has seen it, and each unfinished Job has a pod on a node.
func (h *heldPods) awaitControllers(ctx context.Context) {
	h.await(ctx, func(g Gomega) {
		for _, w := range h.workloads(ctx) {
			seen, _, _ := unstructured.NestedInt64(w.Object, "status", "observedGeneration")
			g.Expect(seen).To(Equal(w.GetGeneration()), w.GetName())
		}
		pods := h.pods(ctx, true)
		for _, job := range h.list(ctx, "batch/v1/Job") {
			g.Expect(job.GetDeletionTimestamp()).To(BeNil(), job.GetName())
			if state, _ := readiness.CheckJob(job); state != readiness.Running {
				continue
			}
			at := slices.IndexFunc(pods, func(pod corev1.Pod) bool {
				return metav1.IsControlledBy(&pod, job) && len(pod.Status.ContainerStatuses) > 0
			})
			g.Expect(at).NotTo(Equal(-1), "Job %s has no pod", job.GetName())
			if pod := pods[at]; neverStarts(pod) && h.faults[pod.UID] == "" {
				h.hit(ctx, pod, sim.NoImage)
			}
		}
	})
}

func (h *heldPods) do(ctx context.Context, e sim.Event) {
	switch e.Kind {
	case sim.Wait:
		h.now = h.now.Add(time.Duration(e.N) * time.Minute)
	case sim.Progress:
		h.progress(ctx)
	case sim.Break:
		h.takeDown(ctx, e.Text)
	case sim.Mend:
		clear(h.broken)
		for uid := range h.faults {
			h.faults[uid] = sim.Mend
		}
	case sim.Fail, sim.Hang, sim.NoImage, sim.Evict:
		for _, pod := range h.pods(ctx, true) {
			if h.faults[pod.UID] == "" {
				h.hit(ctx, pod, e.Kind)
			}
		}
	case sim.DeleteFailed:
		for _, job := range h.list(ctx, "batch/v1/Job") {
			if state, _ := readiness.CheckJob(job); state == readiness.Failed {
				Expect(cluster.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
			}
		}
	}
	h.awaitControllers(ctx)
}

// progress lets the pods start that can, until their workloads are rolled out, and then ends those of Jobs.
func (h *heldPods) progress(ctx context.Context) {
	gitalyDown := false
	h.await(ctx, func(g Gomega) {
		for _, pod := range h.pods(ctx, false) {
			if pod.Annotations[simulated] != "" && !h.broken[pod.Labels["app"]] && !neverStarts(pod) {
				g.Expect(cluster.Patch(ctx, &pod, annotation(simulated, "null"))).To(Succeed())
			}
		}
		for _, w := range h.workloads(ctx) {
			var template corev1.PodTemplateSpec
			written, _, _ := unstructured.NestedMap(w.Object, "spec", "template")
			g.Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(written, &template)).To(Succeed())
			app := template.Labels["app"]
			stuck := h.broken[app] || sim.Breaks(valuesOf(template.Spec), app)
			gitalyDown = gitalyDown || stuck && app == "gitaly"
			paused, _, _ := unstructured.NestedBool(w.Object, "spec", "paused")
			ready, message := readiness.Check(w)
			g.Expect(ready || stuck || paused).To(BeTrue(), message)
		}
	})
	for _, pod := range h.pods(ctx, true) {
		switch fault := h.faults[pod.UID]; {
		case fault == sim.Hang, fault == sim.NoImage, neverStarts(pod):
		case gitalyDown && strings.HasPrefix(pod.Name, "instance-backup-"):
			h.exit(ctx, pod, 1)
		default:
			h.exit(ctx, pod, 0)
		}
	}
	h.awaitControllers(ctx)
}

func annotation(key, value string) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, key, value))
}

// takeDown makes the pods of a workload unready, and keeps them so.
func (h *heldPods) takeDown(ctx context.Context, app string) {
	h.broken[app] = true
	h.await(ctx, func(g Gomega) {
		for _, pod := range h.pods(ctx, false) {
			if pod.Labels["app"] == app {
				g.Expect(cluster.Patch(ctx, &pod, annotation(simulated, `"hang"`))).To(Succeed())
				unready := client.RawPatch(types.StrategicMergePatchType, []byte(`{"status":{"conditions":[{"type":"Ready","status":"False"}]}}`))
				g.Expect(cluster.Status().Patch(ctx, &pod, unready)).To(Succeed())
			}
		}
		for _, w := range h.workloads(ctx) {
			g.Expect(w.GetLabels()["app"] != app || readiness.Down(w)).To(BeTrue(), "%s still serves", w.GetName())
		}
	})
}

func (h *heldPods) hit(ctx context.Context, pod corev1.Pod, fault sim.Kind) {
	switch h.faults[pod.UID] = fault; fault {
	case sim.Fail:
		h.exit(ctx, pod, 1)
	case sim.Hang:
		h.setState(ctx, pod, corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}})
	case sim.NoImage:
		h.setState(ctx, pod, corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}})
	case sim.Evict:
		Expect(client.IgnoreNotFound(cluster.SubResource("eviction").Create(ctx, &pod, &policyv1.Eviction{}))).To(Succeed())
	}
}

// exit ends a pod at the time of the history. The operator adds how long a preflight or a backup took by the cluster's clock to the
// time at which it created the Job, so that time is moved.
func (h *heldPods) exit(ctx context.Context, pod corev1.Pod, code int32) {
	for _, job := range h.list(ctx, "batch/v1/Job") {
		if step := v2alpha1.UpgradeStep(job.GetLabels()[upgrade.LabelPreparation]); step.Prepares() && metav1.IsControlledBy(&pod, job) {
			created := h.now.Add(-time.Since(job.GetCreationTimestamp().Time)).Format(time.RFC3339)
			Expect(cluster.Patch(ctx, job, annotation("operator.gitlab.com/created-at", strconv.Quote(created)))).To(Succeed())
		}
	}
	phase := corev1.PodSucceeded
	if code != 0 {
		phase = corev1.PodFailed
	}
	h.setState(ctx, pod, phase, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, FinishedAt: metav1.Now()}})
}

// setState passes over a pod that is gone with its Job.
func (h *heldPods) setState(ctx context.Context, pod corev1.Pod, phase corev1.PodPhase, state corev1.ContainerState) {
	next := pod.DeepCopy()
	next.Status.Phase = phase
	for i := range next.Status.ContainerStatuses {
		next.Status.ContainerStatuses[i].State = state
	}
	Expect(client.IgnoreNotFound(cluster.Status().Patch(ctx, next, client.MergeFrom(&pod)))).To(Succeed())
}
