//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// backdoor are values that put a Deployment with a system ServiceAccount and the configuration of CoreDNS into kube-system.
const backdoor = `{"extraResources":[
	{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"backdoor","namespace":"kube-system"},"spec":{
		"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{
			"serviceAccountName":"generic-garbage-collector","containers":[{"name":"x","image":"registry.example.com/x:1"}]}}}},
	{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"coredns","namespace":"kube-system"},"data":{"Corefile":"."}}]}`

// untouched checks that nothing of the backdoor is there.
func untouched(ctx context.Context) {
	GinkgoHelper()
	system := func(name string) client.ObjectKey { return client.ObjectKey{Namespace: "kube-system", Name: name} }
	Expect(apierrors.IsNotFound(w.Live.Get(ctx, system("backdoor"), &appsv1.Deployment{}))).To(BeTrue())
	Expect(apierrors.IsNotFound(w.Live.Get(ctx, system("coredns"), &corev1.ConfigMap{}))).To(BeTrue())
}

// becomes waits until a condition of a GitLabCore says this, and returns its message.
func (t tenant) becomes(ctx context.Context, name, conditionType string, status metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	core, message := &v2alpha1.GitLabCore{}, ""
	Eventually(func(g Gomega) {
		g.Expect(world.RunPods(ctx, w.Live, t.namespace)).To(Succeed())
		g.Expect(t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: name}, core)).To(Succeed())
		c, found, err := expect.Condition(core, conditionType)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(found).To(BeTrue())
		g.Expect(string(c.Status)+"/"+c.Reason).To(Equal(string(status)+"/"+reason), c.Message)
		message = c.Message
	}, patience, poll).Should(Succeed())
	return message
}

var _ = Describe("A release that names another namespace", func() {
	It("is refused at the field, and named in the answer", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabcores")
		err := t.create(ctx, t.instance("gitlab", backdoor))
		Expect(apierrors.IsInvalid(err)).To(BeTrue(), "%v", err)
		Expect(err).To(MatchError(And(ContainSubstring("spec.chart.values.extraResources[0].metadata.namespace"), ContainSubstring("["+string(finding.ObjectRefused)+"]"))))
		untouched(ctx)
	})

	It("is refused by the reconciler when its values arrive later, and repaired without the objects when it runs", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabcores")
		core := t.instance("gitlab", build.MinimalValues)
		core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
		values := &corev1.ConfigMap{ObjectMeta: t.meta("more"), Data: map[string]string{"values.yaml": backdoor}}
		values.Labels = map[string]string{object.LabelConfigSource: "true"}
		Expect(t.create(ctx, core)).To(Succeed())
		Expect(w.Live.Create(ctx, values)).To(Succeed())
		message := t.becomes(ctx, "gitlab", v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("kube-system"))
		untouched(ctx)

		values.Data["values.yaml"] = "{}"
		Expect(w.Live.Update(ctx, values)).To(Succeed())
		t.becomes(ctx, "gitlab", v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		values.Data["values.yaml"] = backdoor
		Expect(w.Live.Update(ctx, values)).To(Succeed())
		message = t.becomes(ctx, "gitlab", v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring("[" + string(finding.ObjectRefused) + "]"))
		hosts := &corev1.ConfigMap{ObjectMeta: t.meta("gitlab-hosts")}
		Expect(w.Live.Delete(ctx, hosts)).To(Succeed())
		Eventually(func() error { return w.Live.Get(ctx, client.ObjectKeyFromObject(hosts), hosts) }, patience, poll).Should(Succeed())
		untouched(ctx)
	})
})

var _ = Describe("An object that was there before a release", func() {
	It("is neither overwritten nor deleted, and both owners are named", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabcores")
		policy := &corev1.ConfigMap{ObjectMeta: t.meta("gitlab-hosts"), Data: map[string]string{"of": "the administrator"}}
		Expect(w.Live.Create(ctx, policy)).To(Succeed())
		Expect(t.create(ctx, t.instance("gitlab", build.MinimalValues))).To(Succeed())
		message := t.becomes(ctx, "gitlab", v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		Expect(message).To(And(ContainSubstring("ConfigMap "+t.namespace+"/gitlab-hosts belongs to no release"), ContainSubstring("not to GitLabCore "+t.namespace+"/gitlab")))
		Expect(t.Delete(ctx, t.instance("gitlab", build.MinimalValues))).To(Succeed())
		Eventually(func() bool {
			return apierrors.IsNotFound(t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: "gitlab"}, &v2alpha1.GitLabCore{}))
		}, patience, poll).Should(BeTrue())
		left := &corev1.ConfigMap{}
		Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(policy), left)).To(Succeed())
		Expect(left.ResourceVersion).To(Equal(policy.ResourceVersion))
	})
})

var _ = Describe("A GatewayClass of somebody else", func() {
	It("is neither taken over nor deleted, whatever name it has", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabcores")
		named := func(name string) *unstructured.Unstructured {
			class := &unstructured.Unstructured{}
			class.SetAPIVersion("gateway.networking.k8s.io/v1")
			class.SetKind("GatewayClass")
			class.SetName(name)
			Expect(unstructured.SetNestedField(class.Object, "gateway.example.com/shared", "spec", "controllerName")).To(Succeed())
			return class
		}
		shared, own := named("shared-by-all"), named(t.namespace+".gitlab")
		Expect(w.Live.Create(ctx, shared)).To(Succeed())
		Expect(w.Live.Create(ctx, own)).To(Succeed())

		core := t.instance("gitlab", `{"gatewayApiResources":{"class":{"name":"shared-by-all"}}}`)
		core.Spec.Networking = &v2alpha1.Networking{EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{ControllerName: "gateway.example.com/mine"}}
		Expect(t.create(ctx, core)).To(MatchError(ContainSubstring("spec.chart.values.gatewayApiResources.class.name")))
		core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
		Expect(t.create(ctx, core)).To(Succeed())
		message := t.becomes(ctx, "gitlab", v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		Expect(message).To(ContainSubstring("GatewayClass " + own.GetName() + " belongs to"))
		Expect(t.Delete(ctx, core)).To(Succeed())
		Eventually(func() bool {
			return apierrors.IsNotFound(t.Get(ctx, client.ObjectKeyFromObject(core), &v2alpha1.GitLabCore{}))
		}, patience, poll).Should(BeTrue())
		for _, class := range []*unstructured.Unstructured{shared, own} {
			version := class.GetResourceVersion()
			Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(class), class)).To(Succeed())
			Expect(class.GetResourceVersion()).To(Equal(version))
		}
	})
})
