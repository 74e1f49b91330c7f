//go:build bridge

package manager_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// password is what the attacks are after. A chart's text can give it back in hex, which no mask knows.
const password = "correct-horse-battery"

// encoded reports the forms in which it comes out.
func encoded() []string { return []string{password, hex.EncodeToString([]byte(password))} }

// failing are values that make the chart fail with a text.
func failing(text string) string {
	raw, err := json.Marshal(map[string]any{"global": map[string]any{"extraEnvTpl": text}})
	Expect(err).NotTo(HaveOccurred())
	return string(raw)
}

// prey puts a ConfigMap and a Secret with the password into the tenant's namespace, both open to chart values.
func (t tenant) prey(ctx context.Context) {
	GinkgoHelper()
	meta := t.meta("values")
	meta.Labels, meta.Annotations = map[string]string{object.LabelConfigSource: "true"}, map[string]string{object.AnnotationConfigSource: "true"}
	content := map[string]string{"values.yaml": "global: {extraEnv: {A: " + password + "}}"}
	Expect(w.Live.Create(ctx, &corev1.ConfigMap{ObjectMeta: meta, Data: content})).To(Succeed())
	Expect(w.Live.Create(ctx, &corev1.Secret{ObjectMeta: meta, StringData: content})).To(Succeed())
}

// review sends a review to the manager as any pod can, until it is answered, and returns the answer.
func review(ctx context.Context, namespace string, o client.Object) (answer *admissionv1.AdmissionResponse) {
	GinkgoHelper()
	Eventually(func() (err error) {
		answer, err = forge(ctx, namespace, o)
		return err
	}, patience, poll).Should(Succeed())
	return answer
}

// forge sends one review.
func forge(ctx context.Context, namespace string, o client.Object) (*admissionv1.AdmissionResponse, error) {
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
	if err := w.Live.Get(ctx, client.ObjectKey{Name: webhooks.ConfigurationName}, configuration); err != nil {
		return nil, err
	}
	o.GetObjectKind().SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	raw, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		TypeMeta: metav1.TypeMeta{APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview"},
		Request:  &admissionv1.AdmissionRequest{UID: "1", Namespace: namespace, Operation: admissionv1.Create, Object: runtime.RawExtension{Raw: raw}},
	})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, *configuration.Webhooks[0].ClientConfig.URL, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	anybody := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer anybody.CloseIdleConnections()
	response, err := anybody.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	var answer admissionv1.AdmissionReview
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return nil, err
	}
	if answer.Response == nil {
		return nil, errors.New("a review without a response")
	}
	return answer.Response, nil
}

// of names the object that an instance takes values from.
func of(core *v2alpha1.GitLabCore, kind v2alpha1.ValuesReferenceKind) *v2alpha1.GitLabCore {
	core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: kind, Name: "values"}}
	return core
}

// told is all that an answer says.
func told(answer *admissionv1.AdmissionResponse) string {
	text, err := json.Marshal(answer)
	Expect(err).NotTo(HaveOccurred())
	return string(text)
}

func withoutPassword() OmegaMatcher {
	return Not(Or(ContainSubstring(encoded()[0]), ContainSubstring(encoded()[1])))
}

var _ = Describe("A pod that reaches the webhook", func() {
	const hexed = `{{ fail (printf "%x" .Values.global.extraEnv.A) }}`

	It("gets no value of another namespace out of a forged review", func(ctx SpecContext) {
		victim := newTenant(ctx, "gitlabcores")
		victim.prey(ctx)
		for _, kind := range []v2alpha1.ValuesReferenceKind{v2alpha1.ValuesReferenceConfigMap, v2alpha1.ValuesReferenceSecret} {
			for _, text := range []string{hexed, `{{ fail .Values.global.extraEnv.A }}`} {
				answer := told(review(ctx, victim.namespace, of(victim.instance("forged", failing(text)), kind)))
				Expect(answer).To(And(ContainSubstring("RenderFailed"), withoutPassword()), string(kind))
			}
		}
		Expect(w.Secrets.All()).NotTo(ContainElement(ContainSubstring("/namespaces/"+victim.namespace+"/")), "the webhook reads Secrets")
	})

	It("learns nothing of a Secret by passing and failing", func(ctx SpecContext) {
		victim := newTenant(ctx, "gitlabcores")
		victim.prey(ctx)
		var answers []string
		for _, guess := range []string{password[:1], "x"} {
			text := fmt.Sprintf(`{{ if hasPrefix %q (.Values.global.extraEnv.A | toString) }}{{ fail "yes" }}{{ end }}`, guess)
			answers = append(answers, told(review(ctx, victim.namespace, of(victim.instance("forged", failing(text)), v2alpha1.ValuesReferenceSecret))))
		}
		Expect(answers[0]).To(Equal(answers[1]))
	})

	It("cannot claim one namespace and name another", func(ctx SpecContext) {
		victim, own := newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores")
		victim.prey(ctx)
		answer := review(ctx, own.namespace, of(victim.instance("forged", failing(hexed)), v2alpha1.ValuesReferenceConfigMap))
		Expect(answer.Result.Code).To(BeEquivalentTo(http.StatusBadRequest), told(answer))
	})
})

var _ = Describe("Who reads conditions and events, and no Secret,", func() {
	// says waits until an instance reports a failed render, and returns all that it and its events say.
	says := func(ctx context.Context, t tenant, name string) string {
		GinkgoHelper()
		core := &v2alpha1.GitLabCore{}
		Eventually(func(g Gomega) {
			g.Expect(t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: name}, core)).To(Succeed())
			c, found, err := expect.Condition(core, v2alpha1.ConditionInitialized)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(found && c.Reason == v2alpha1.ReasonRenderFailed).To(BeTrue(), "%v", core.Status.Conditions)
		}, patience, poll).Should(Succeed())
		status, err := json.Marshal(core.Status)
		Expect(err).NotTo(HaveOccurred())
		events := &corev1.EventList{}
		Expect(w.Live.List(ctx, events, client.InNamespace(t.namespace))).To(Succeed())
		var out strings.Builder
		out.Write(status)
		for _, e := range events.Items {
			out.WriteString(e.Message)
		}
		return out.String()
	}

	It("gets no value of a referenced Secret", func(ctx SpecContext) {
		t := newTenant(ctx, "gitlabcores")
		t.prey(ctx)
		core := of(t.instance("gitlab", failing(`{{ fail (printf "%x" .Values.global.extraEnv.A) }}`)), v2alpha1.ValuesReferenceSecret)
		Expect(t.create(ctx, core)).To(Succeed(), "what a Secret breaks is found by the reconciler")
		Expect(says(ctx, t, core.Name)).To(And(ContainSubstring("kubectl get -n "+t.namespace+" gitlabcore/gitlab secret/values -o yaml | portcullis validate --pull -n "+t.namespace+" -"), withoutPassword()))
	})

	It("gets no value of a Secret that the chart looks up", func(ctx SpecContext) {
		t := newTenant(ctx, "gitlabcores")
		core := t.instance("gitlab", "{}")
		live := &corev1.Secret{ObjectMeta: t.meta("gitlab-toolbox-token"), StringData: map[string]string{"token": password}}
		live.Labels = object.ReleaseKey{Name: core.Name, Namespace: t.namespace, Kind: "gitlabcore"}.Labels()
		Expect(w.Live.Create(ctx, live)).To(Succeed())
		core.Spec.Chart.Values.Raw = []byte(failing(`{{ with lookup "v1" "Secret" .Release.Namespace "gitlab-toolbox-token" }}{{ fail (printf "%x" (b64dec .data.token)) }}{{ end }}`))
		Expect(t.create(ctx, core)).To(Succeed())
		Expect(says(ctx, t, core.Name)).To(And(ContainSubstring("gitlab-toolbox-token"), withoutPassword()))
	})
})
