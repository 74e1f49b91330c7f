package gitlabcore_test

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// historyTransport carries every request of one history. Nothing else writes in its namespace, so it can answer a repeated read or
// apply from memory until that object is written. That saves the API server most of its work.
type historyTransport struct {
	mu sync.Mutex
	// answers has the responses by object or collection, and by request.
	answers map[string]map[string]storedAnswer
	// sendsAll turns that memory off.
	sendsAll bool
	// policies identifies the admission rules, on which the answer to an apply depends.
	policies string
	// away is an API group that does not answer the operator.
	away string
	// operatorActs says that a reconcile is under way, and writes lists its requests that can store something.
	operatorActs bool
	writes       []string
}

// shippedUser returns a user who has the manager's ClusterRoles from the operator's chart, and no other right.
var shippedUser = sync.OnceValue(func() string {
	ctx := context.Background()
	const user = "operator-of-histories"
	for file, granted := range map[string]authorizationv1.ResourceAttributes{
		"manager-role": {Verb: "list", Resource: "pods"}, "gitlab-role": {Verb: "get", Resource: "namespaces"},
	} {
		objects := testfile.Objects(GinkgoTB(), "../../../charts/portcullis/files/"+file+".yaml")
		role := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "ClusterRole" })]
		role.SetName(user + "-" + file)
		Expect(w.Live.Create(ctx, role)).To(Succeed())
		Expect(w.Live.Create(ctx, &rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: role.GetName()},
			RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: role.GetName()}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
		})).To(Succeed())
		Eventually(func() (bool, error) {
			review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &granted}}
			err := w.Live.Create(ctx, review)
			return review.Status.Allowed, err
		}).WithTimeout(time.Minute).Should(BeTrue())
	}
	return user
})

type storedAnswer struct {
	code   int
	header http.Header
	body   []byte
}

func (a storedAnswer) response() *http.Response {
	return &http.Response{StatusCode: a.code, Header: a.header.Clone(), Body: io.NopCloser(bytes.NewReader(a.body))}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// subjectPath finds the collection of a request, and its object if it has one.
var subjectPath = regexp.MustCompile(`(/namespaces/[^/]+/[^/]+)(/[^/]+)?|$`)

func (t *historyTransport) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.operatorActs && t.away != "" && strings.HasPrefix(r.URL.Path, "/apis/"+t.away+"/") {
			return storedAnswer{code: http.StatusServiceUnavailable, header: http.Header{}}.response(), nil
		}
		if t.operatorActs {
			r = r.Clone(r.Context())
			r.Header.Set(authenticationv1.ImpersonateUserHeader, shippedUser())
		}
		stores := r.Method != http.MethodGet && !r.URL.Query().Has("dryRun")
		if stores && t.operatorActs {
			t.writes = append(t.writes, r.Method+" "+r.URL.Path)
		}
		match := subjectPath.FindStringSubmatch(r.URL.Path)
		subject := match[0]
		collection := match[1]
		key := r.Method + r.URL.String() + r.Header.Get("Accept") + r.Header.Get(authenticationv1.ImpersonateUserHeader)
		applies := r.Header.Get("Content-Type") == string(types.ApplyYAMLPatchType)
		if applies {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return nil, err
			}
			r.Body = io.NopCloser(bytes.NewReader(body))
			key += t.policies + string(body)
		}
		if answer, known := t.answers[subject][key]; known {
			return answer.response(), nil
		}
		if stores {
			maps.DeleteFunc(t.answers, func(other string, _ map[string]storedAnswer) bool {
				return other == subject || other == collection || r.Method == http.MethodPost && strings.HasPrefix(other, collection)
			})
		}
		response, err := next.RoundTrip(r)
		if err != nil {
			return nil, err
		}
		body, err := io.ReadAll(response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil {
			return nil, err
		}
		answer := storedAnswer{code: response.StatusCode, header: response.Header, body: body}
		repeatable := applies || r.Method == http.MethodGet
		if repeatable && !t.sendsAll && (answer.code == http.StatusOK || answer.code == http.StatusNotFound) {
			if t.answers[subject] == nil {
				t.answers[subject] = map[string]storedAnswer{}
			}
			t.answers[subject][key] = answer
		}
		return answer.response(), nil
	})
}

const (
	labelPolicies = "example.com/policies"
	mirror        = "mirror.example.com/"
)

// admissionRules are the policies of a namespace.
type admissionRules struct {
	// denied has entries such as "CREATE Job". An update that changes nothing passes, as with most policies that are added later.
	denied []string
	// mirrors says that images get the prefix of a pull-through cache.
	mirrors bool
}

// policyWebhook enforces admissionRules in the API server. Unlike a ResourceQuota or a ValidatingAdmissionPolicy, a rule takes effect
// at once, so a seed gives the same history every time.
type policyWebhook struct {
	// name is the value of labelPolicies on the namespaces that it serves.
	name  string
	rules sync.Map
}

func startPolicyWebhook(ctx context.Context) *policyWebhook {
	GinkgoHelper()
	p := &policyWebhook{name: w.Namespace(ctx, GinkgoTB())}
	server := httptest.NewTLSServer(p)
	DeferCleanup(server.Close)
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: p.name},
		Webhooks: []admissionregistrationv1.MutatingWebhook{{
			Name: "policies.example.com", AdmissionReviewVersions: []string{"v1"}, TimeoutSeconds: new(int32(30)),
			SideEffects:       new(admissionregistrationv1.SideEffectClassNone),
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{labelPolicies: p.name}},
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.OperationAll},
				Rule: admissionregistrationv1.Rule{
					APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"*"}, Scope: new(admissionregistrationv1.NamespacedScope),
				},
			}},
		}},
	}
	Expect(w.Live.Create(ctx, configuration)).To(Succeed())
	DeferCleanup(func(ctx context.Context) error { return w.Live.Delete(ctx, configuration) })

	probe := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace(ctx), Name: "probe"}}
	p.rules.Store(probe.Namespace, admissionRules{denied: []string{"CREATE ConfigMap"}})
	Eventually(func() error { return w.Live.Create(ctx, probe.DeepCopy(), client.DryRunAll) }).WithTimeout(2 * time.Minute).Should(MatchError(ContainSubstring("by policy")))
	return p
}

// namespace creates a namespace that the webhook serves.
func (p *policyWebhook) namespace(ctx context.Context) string {
	GinkgoHelper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "spec-", Labels: map[string]string{labelPolicies: p.name}}}
	Expect(w.Live.Create(ctx, namespace)).To(Succeed())
	return namespace.Name
}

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

func (rules admissionRules) review(request *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
	response := &admissionv1.AdmissionResponse{UID: request.UID, Allowed: true}
	if slices.Contains(rules.denied, string(request.Operation)+" "+request.Kind.Kind) {
		var before, after struct{ Spec, Data json.RawMessage }
		isUpdate := json.Unmarshal(request.OldObject.Raw, &before) == nil && json.Unmarshal(request.Object.Raw, &after) == nil
		response.Allowed = isUpdate && bytes.Equal(before.Spec, after.Spec) && bytes.Equal(before.Data, after.Data)
		response.Result = &metav1.Status{Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Message: "forbidden by policy"}
	}
	var workload struct {
		Spec struct{ Template corev1.PodTemplateSpec }
	}
	if !rules.mirrors || json.Unmarshal(request.Object.Raw, &workload) != nil {
		return response
	}
	if containers := workload.Spec.Template.Spec.Containers; len(containers) > 0 && !strings.HasPrefix(containers[0].Image, mirror) {
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
		response.Patch = fmt.Appendf(nil, `[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":%q}]`, mirror+containers[0].Image)
	}
	return response
}
