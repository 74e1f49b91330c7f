//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
)

// This file holds new pods back, and reads them, for the spec in replay_test.go.
// heldpods_events_test.go starts, fails and ends them.

// labelHeld marks the namespaces whose pods do not start by themselves.
const labelHeld = "portcullis.dev/held"

const holdPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: hold-pods}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {` + labelHeld + `: "true"}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: "Object{metadata: Object.metadata{annotations: {'` + simulated + `': 'hang'}}}"`

const holdPolicyBinding = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: hold-pods}
spec: {policyName: hold-pods}`

// holdPods makes each new pod hang in the namespaces with labelHeld, until the spec ends.
func holdPods(ctx context.Context) {
	GinkgoHelper()
	for _, manifest := range []string{holdPolicy, holdPolicyBinding} {
		resource := decodeManifest(manifest)
		Expect(client.IgnoreAlreadyExists(cluster.Create(ctx, resource))).To(Succeed())
		DeferCleanup(cluster.Delete, resource)
	}
}

// heldPods is a namespace in which the events of a history decide what becomes of each pod.
// The status of workloads and Jobs remains the work of Kubernetes' controllers.
type heldPods struct {
	ns  string
	now time.Time
	// broken has the labels app of the workloads that are down.
	broken map[string]bool
	// faults has Hang or NoImage for the pods of Jobs, and Mend once that is removed.
	faults map[types.UID]sim.Kind
}

// newHeldPods creates a namespace, and waits until the policy of holdPods acts in it.
func newHeldPods(ctx context.Context) *heldPods {
	ns := &corev1.Namespace{
		GenerateName: "replay-", Labels: map[string]string{labelHeld: "true"},
	}
	Expect(cluster.Create(ctx, ns)).To(Succeed())

	h := &heldPods{ns: ns.Name, now: sim.Start(), broken: map[string]bool{}, faults: map[types.UID]sim.Kind{}}
	h.await(ctx, func(g Gomega) { expectNewPodsHeld(ctx, g, h.ns) })
	return h
}

// named returns the metadata of an object in the namespace.
func (h *heldPods) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: h.ns, Name: name}
}

// await polls until a check passes.
func (h *heldPods) await(ctx context.Context, check func(Gomega)) {
	GinkgoHelper()
	Eventually(check).WithContext(ctx).WithTimeout(4*time.Minute).WithPolling(400*time.Millisecond).
		Should(Succeed(), "in namespace %s", h.ns)
}

// list returns the objects of some kinds, such as "batch/v1/Job".
func (h *heldPods) list(ctx context.Context, kinds ...string) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(cluster.List(ctx, list, client.InNamespace(h.ns))).To(Succeed())
		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}
	return objects
}

// workloads returns the Deployments and StatefulSets.
func (h *heldPods) workloads(ctx context.Context) []*unstructured.Unstructured {
	return h.list(ctx, "apps/v1/Deployment", "apps/v1/StatefulSet")
}

// activePods returns the pods that have not ended and are not being deleted.
func (h *heldPods) activePods(ctx context.Context) []corev1.Pod {
	var list corev1.PodList
	Expect(cluster.List(ctx, &list, client.InNamespace(h.ns))).To(Succeed())
	return slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		return ended || pod.DeletionTimestamp != nil
	})
}

// jobPods returns the active pods of Jobs.
func (h *heldPods) jobPods(ctx context.Context) []corev1.Pod {
	return slices.DeleteFunc(h.activePods(ctx), func(pod corev1.Pod) bool {
		return pod.Spec.RestartPolicy == corev1.RestartPolicyAlways
	})
}

// workloadPods returns the active pods of Deployments and StatefulSets.
func (h *heldPods) workloadPods(ctx context.Context) []corev1.Pod {
	return slices.DeleteFunc(h.activePods(ctx), func(pod corev1.Pod) bool {
		return pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
	})
}

// valuesNumber tells which of a history's numbered values a pod has.
// Gitaly has the number as the last digit of its CPU request, and other pods in the variable NUMBER.
func valuesNumber(pod corev1.PodSpec) int {
	for _, container := range pod.Containers {
		if container.Name == "gitaly" {
			return int(container.Resources.Requests.Cpu().MilliValue() % 10)
		}
		for _, variable := range container.Env {
			if variable.Name == "NUMBER" {
				number, _ := strconv.Atoi(variable.Value) // The history wrote a number.
				return number
			}
		}
	}
	return 0
}

// neverStarts reports whether a pod has values that break its component.
func neverStarts(pod corev1.Pod) bool { return sim.Breaks(valuesNumber(pod.Spec), pod.Labels["app"]) }
