package gitlabcore_test

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file has an admission webhook that stands in for a cluster's policies, which refuse or rewrite what the
// operator applies.

const (
	labelPolicies = "example.com/policies"
	mirror        = "mirror.example.com/"
)

// admissionRules are the policies of a namespace.
type admissionRules struct {
	// denied has entries such as "CREATE Job". An update that changes nothing passes, as with most policies that are
	// added later.
	denied []string
	// mirrors says that images get the prefix of a pull-through cache.
	mirrors bool
}

// policyWebhook enforces admissionRules in the API server. Unlike a ResourceQuota or a ValidatingAdmissionPolicy, a
// rule takes effect at once, so a seed gives the same history every time.
type policyWebhook struct {
	// name is the value of labelPolicies on the namespaces that it serves.
	name  string
	rules sync.Map
}

// startPolicyWebhook serves and registers the webhook until the spec ends.
func startPolicyWebhook(ctx context.Context) *policyWebhook {
	GinkgoHelper()
	p := &policyWebhook{name: w.Namespace(ctx, GinkgoTB())}
	server := httptest.NewTLSServer(p)
	DeferCleanup(server.Close)

	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: p.name,
		Webhooks: []admissionregistrationv1.MutatingWebhook{{
			Name:                    "policies.example.com",
			AdmissionReviewVersions: []string{"v1"},
			TimeoutSeconds:          new(int32(30)),
			SideEffects:             new(admissionregistrationv1.SideEffectClassNone),
			NamespaceSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{labelPolicies: p.name}},
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations:  []admissionregistrationv1.OperationType{admissionregistrationv1.OperationAll},
				APIGroups:   []string{"*"},
				APIVersions: []string{"*"},
				Resources:   []string{"*"},
				Scope:       new(admissionregistrationv1.NamespacedScope),
			}},
		}},
	}
	mustCreate(ctx, configuration)
	DeferCleanup(func(ctx context.Context) error { return w.Live.Delete(ctx, configuration) })

	// The API server takes a moment to notice a new webhook.
	probe := &corev1.ConfigMap{Namespace: p.namespace(ctx), Name: "probe"}
	p.rules.Store(probe.Namespace, admissionRules{denied: []string{"CREATE ConfigMap"}})
	createProbe := func() error { return w.Live.Create(ctx, probe.DeepCopy(), client.DryRunAll) }
	Eventually(createProbe).WithTimeout(2 * time.Minute).Should(MatchError(ContainSubstring("by policy")))
	return p
}

// namespace creates a namespace that the webhook serves.
func (p *policyWebhook) namespace(ctx context.Context) string {
	GinkgoHelper()
	namespace := &corev1.Namespace{
		GenerateName: "spec-", Labels: map[string]string{labelPolicies: p.name},
	}
	mustCreate(ctx, namespace)
	return namespace.Name
}

// ServeHTTP answers an AdmissionReview by the rules of its namespace.
func (p *policyWebhook) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(out, err.Error(), http.StatusBadRequest)
		return
	}

	stored, _ := p.rules.Load(review.Request.Namespace)
	rules, _ := stored.(admissionRules)
	review.Response = rules.review(review.Request)
	review.Request = nil
	_ = json.NewEncoder(out).Encode(review) // The API server reports a missing answer.
}

// review refuses a denied operation, and prefixes the first image of a workload with the mirror.
func (rules admissionRules) review(request *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
	response := &admissionv1.AdmissionResponse{UID: request.UID, Allowed: true}
	if slices.Contains(rules.denied, string(request.Operation)+" "+request.Kind.Kind) {
		var before, after struct{ Spec, Data json.RawMessage }
		isUpdate := json.Unmarshal(request.OldObject.Raw, &before) == nil &&
			json.Unmarshal(request.Object.Raw, &after) == nil
		response.Allowed = isUpdate && bytes.Equal(before.Spec, after.Spec) && bytes.Equal(before.Data, after.Data)
		response.Result = &metav1.Status{
			Code:    http.StatusForbidden,
			Reason:  metav1.StatusReasonForbidden,
			Message: "forbidden by policy",
		}
	}

	var workload struct {
		Spec struct{ Template corev1.PodTemplateSpec }
	}

	if !rules.mirrors || json.Unmarshal(request.Object.Raw, &workload) != nil {
		return response
	}

	containers := workload.Spec.Template.Spec.Containers
	if len(containers) > 0 && !strings.HasPrefix(containers[0].Image, mirror) {
		const replaceImage = `[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":%q}]`
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
		response.Patch = fmt.Appendf(nil, replaceImage, mirror+containers[0].Image)
	}
	return response
}
