//go:build bridge

// Package policy_test holds the rules of a cluster's administrators to a real API server, with the whole manager on it: what is refused when
// a policy is written, when a resource is, and what becomes of releases that no webhook saw.
package policy_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

const (
	// patience is how long a step may take on a busy machine.
	patience = 2 * time.Minute
	poll     = 50 * time.Millisecond
)

var w *world.Installed

func TestMain(m *testing.M) { world.Main(m) }

func TestPolicies(t *testing.T) {
	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)
	w = world.Install(t, world.StandIns(t), nil)
	RunSpecs(t, "The rules of a cluster's administrators")
}

// message is that of every policy here.
const message = "production runs at least two webservice replicas"

// policy is one about the namespaces with a label, with a rule about their webservice replicas.
func policy(name string) *v1alpha1.ReleasePolicy {
	p := &v1alpha1.ReleasePolicy{ObjectMeta: metav1.ObjectMeta{Name: name}}
	p.Spec.MatchConstraints = v1alpha1.MatchConstraints{
		ResourceRules:     []v1alpha1.ResourceRule{{APIGroups: []string{"apps.gitlab.com"}, APIVersions: []string{"*"}, Resources: []string{"gitlabcores"}}},
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"policy": name}},
	}
	p.Spec.ValidationActions = []v1alpha1.ValidationAction{v1alpha1.Deny}
	p.Spec.Validations = []v1alpha1.Validation{{Expression: "values.gitlab.webservice.minReplicas >= 2", Message: message}}
	return p
}

// write creates an object as soon as the webhooks answer, and returns what the API server says.
func write(ctx context.Context, o client.Object) error {
	GinkgoHelper()
	var answer error
	Eventually(func() bool {
		fresh, ok := o.DeepCopyObject().(client.Object)
		Expect(ok).To(BeTrue())
		answer = w.Live.Create(ctx, fresh)
		return answer == nil || apierrors.IsInvalid(answer) || apierrors.IsForbidden(answer)
	}, patience, poll).Should(BeTrue(), "the API server asks the webhooks: %v", answer)
	return answer
}

// selected makes a namespace that a policy selects.
func selected(ctx context.Context, policy string) string {
	GinkgoHelper()
	name := w.Namespace(ctx, GinkgoTB())
	n := &corev1.Namespace{}
	Expect(w.Live.Get(ctx, client.ObjectKey{Name: name}, n)).To(Succeed())
	n.Labels["policy"] = policy
	Expect(w.Live.Update(ctx, n)).To(Succeed())
	return name
}

// instance is a small GitLabCore with so many replicas; 0 leaves that to the chart, which has one.
func instance(namespace, replicas string, from ...v2alpha1.ValuesReference) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		values := `{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false}}}`
		if replicas != "" {
			values = `{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false},"webservice":{"minReplicas":` + replicas + `}}}`
		}
		c.Namespace, c.Annotations = namespace, map[string]string{"operator.gitlab.com/external-routes": "http"}
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(values), ValuesFrom: from}
	})
}

// settings is a ConfigMap with the number of replicas.
func settings(namespace, replicas string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "settings", Labels: map[string]string{object.LabelConfigSource: "true"}},
		Data:       map[string]string{"values.yaml": "gitlab: {webservice: {minReplicas: " + replicas + "}}"},
	}
}

// known waits until the manager knows a policy: it refuses what breaks it.
func known(ctx context.Context, name string) {
	GinkgoHelper()
	probe := selected(ctx, name)
	Eventually(func() bool {
		return apierrors.IsInvalid(w.Live.Create(ctx, instance(probe, "1"), client.DryRunAll))
	}, patience, poll).Should(BeTrue(), "the policy never applies")
}

// unwatched runs a function while no webhook is registered.
func unwatched(ctx context.Context, do func()) {
	GinkgoHelper()
	mutating, validating := &admissionregistrationv1.MutatingWebhookConfiguration{}, &admissionregistrationv1.ValidatingWebhookConfiguration{}
	for _, c := range []client.Object{mutating, validating} {
		Expect(w.Live.Get(ctx, client.ObjectKey{Name: webhooks.ConfigurationName}, c)).To(Succeed())
		Expect(w.Live.Delete(ctx, c)).To(Succeed())
	}
	// The API server learns of each configuration a moment after it is written.
	invalid := policy("probe")
	invalid.Spec.Validations[0].Expression = "("
	probe := func() error { return w.Live.Create(ctx, invalid.DeepCopy(), client.DryRunAll) }
	defer func() {
		for _, c := range []client.Object{mutating, validating} {
			c.SetResourceVersion("")
			c.SetUID("")
			Expect(w.Live.Create(ctx, c)).To(Succeed())
		}
		Eventually(probe, patience, poll).Should(MatchError(ContainSubstring("ExpressionInvalid")))
	}()
	Eventually(probe, patience, poll).Should(Succeed())
	do()
}
