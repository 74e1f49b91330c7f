//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// faultyPods tells the simulated nodes how the pods of one GitLab behave. A pod fails because of the injected fault,
// or because it waits for migrations that have not succeeded. It calls no code of the operator.
type faultyPods struct {
	ns string
	// fault returns the value of the annotation portcullis.dev/simulate for a pod. It is nil while there is no fault.
	fault func(corev1.Pod) string
	// migrated says that the database has its schema.
	migrated bool
}

// annotatePods gives each pod its behaviour, and returns the pods as they were before.
func (f *faultyPods) annotatePods(ctx context.Context) []corev1.Pod {
	GinkgoHelper()
	var list corev1.PodList
	Expect(cluster.List(ctx, &list, client.InNamespace(f.ns))).To(Succeed())

	for _, pod := range list.Items {
		if pod.Labels["app"] == "migrations" && pod.Status.Phase == corev1.PodSucceeded {
			f.migrated = true
		}
		if behaviour := f.behaviourOf(pod); pod.Annotations[simulated] != behaviour {
			patch(ctx, *pod.DeepCopy(), fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, simulated, behaviour))
		}
	}
	return list.Items
}

// behaviourOf returns the annotation for a pod: its fault, "init" for a crashing init container, or "" if it works.
func (f *faultyPods) behaviourOf(pod corev1.Pod) string {
	if f.fault != nil && f.fault(pod) != "" {
		return f.fault(pod)
	}
	if needsSchema(pod) && !f.migrated {
		return "init"
	}
	return ""
}

// needsSchema reports whether a pod starts only after the migrations.
func needsSchema(pod corev1.Pod) bool {
	return slices.Contains([]string{"webservice", "sidekiq"}, pod.Labels["app"])
}

// kubeletHasLog reports whether a kubelet would answer kubectl logs for a container.
func kubeletHasLog(pod corev1.Pod, container string, previous bool) bool {
	if slices.Contains([]string{"evict", "evict-storage", "lost"}, pod.Annotations[simulated]) {
		return false
	}

	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	return slices.ContainsFunc(statuses, func(status corev1.ContainerStatus) bool {
		ranBefore := status.LastTerminationState.Terminated != nil
		hasCurrentLog := !previous && status.State.Waiting == nil
		return status.Name == container && (ranBefore || hasCurrentLog)
	})
}

// holdNewPods registers a webhook that lets each new pod hang until annotatePods has seen it.
// Unlike holdPods, it works on every supported Kubernetes.
func (f *faultyPods) holdNewPods(ctx context.Context) {
	GinkgoHelper()
	server := httptest.NewTLSServer(http.HandlerFunc(annotateToHang))
	DeferCleanup(server.Close)

	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: f.ns,
		Webhooks: []admissionregistrationv1.MutatingWebhook{
			{
				Name:                    "hold.example.com",
				AdmissionReviewVersions: []string{"v1"},
				SideEffects:             new(admissionregistrationv1.SideEffectClassNone),
				NamespaceSelector: &metav1.LabelSelector{
					MatchLabels: map[string]string{corev1.LabelMetadataName: f.ns},
				},
				ClientConfig: admissionregistrationv1.WebhookClientConfig{
					URL:      &server.URL,
					CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
				},
				Rules: []admissionregistrationv1.RuleWithOperations{{
					Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create},
					APIGroups:  []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"},
				}},
			},
		},
	}
	createWithCleanup(ctx, configuration)

	eventually(ctx, func(g Gomega) { expectNewPodsHeld(ctx, g, f.ns) }).Should(Succeed())
}

// expectNewPodsHeld checks with a dry run that a new pod gets the annotation of the simulated nodes.
func expectNewPodsHeld(ctx context.Context, g Gomega, ns string) {
	pod := &corev1.Pod{
		Namespace: ns, Name: "trial",
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "trial", Image: "trial"}}},
	}
	g.Expect(cluster.Create(ctx, pod, client.DryRunAll)).To(Succeed())
	g.Expect(pod.Annotations).To(HaveKey(simulated))
}

// annotateToHang is a mutating webhook that gives the behaviour "hang" to a pod without one.
func annotateToHang(out http.ResponseWriter, request *http.Request) {
	defer GinkgoRecover()
	var review admissionv1.AdmissionReview
	Expect(json.NewDecoder(request.Body).Decode(&review)).To(Succeed())
	var pod corev1.Pod
	Expect(json.Unmarshal(review.Request.Object.Raw, &pod)).To(Succeed())

	annotations := map[string]string{simulated: "hang"}
	maps.Copy(annotations, pod.Annotations)
	encoded, err := json.Marshal(annotations)
	Expect(err).NotTo(HaveOccurred())

	review.Response = &admissionv1.AdmissionResponse{
		UID:       review.Request.UID,
		Allowed:   true,
		PatchType: new(admissionv1.PatchTypeJSONPatch),
		Patch:     fmt.Appendf(nil, `[{"op":"add","path":"/metadata/annotations","value":%s}]`, encoded),
	}
	review.Request = nil
	_ = json.NewEncoder(out).Encode(review) // The API server reports a missing answer.
}
