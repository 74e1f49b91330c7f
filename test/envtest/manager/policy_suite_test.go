//go:build bridge

// The suite in the files policy_* holds the rules of a cluster's administrators to a real API server, with the whole manager on it: what is refused when
// a policy is written, when a resource is, and what becomes of releases that no webhook saw.

package manager_test

import (
	"context"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

var policyWorld *managers.Installed

func TestPolicies(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	policyWorld = managers.Install(t, managers.StandIns(t), nil)
	runSpecs(t, "policy", "The rules of a cluster's administrators")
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
		answer = policyWorld.Live.Create(ctx, fresh)
		return answer == nil || apierrors.IsInvalid(answer) || apierrors.IsForbidden(answer)
	}, patience, poll).Should(BeTrue(), "the API server asks the webhooks: %v", answer)
	return answer
}

// selected makes a namespace that a policy selects.
func selected(ctx context.Context, policy string) string {
	GinkgoHelper()
	name := policyWorld.Namespace(ctx, GinkgoTB())
	n := &corev1.Namespace{}
	Expect(policyWorld.Live.Get(ctx, client.ObjectKey{Name: name}, n)).To(Succeed())
	n.Labels["policy"] = policy
	Expect(policyWorld.Live.Update(ctx, n)).To(Succeed())
	return name
}

// withReplicas is a small GitLabCore with so many replicas; 0 leaves that to the chart, which has one.
func withReplicas(namespace, replicas string, from ...v2alpha1.ValuesReference) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		values := `{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false}}}`
		if replicas != "" {
			values = `{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false},"webservice":{"minReplicas":` + replicas + `}}}`
		}
		c.Namespace, c.Annotations = namespace, map[string]string{"operator.gitlab.com/external-routes": "http,ssh"}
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
		return apierrors.IsInvalid(policyWorld.Live.Create(ctx, withReplicas(probe, "1"), client.DryRunAll))
	}, patience, poll).Should(BeTrue(), "the policy never applies")
}

// unwatched runs a function while no webhook is registered.
func unwatched(ctx context.Context, do func()) {
	GinkgoHelper()
	mutating, validating := &admissionregistrationv1.MutatingWebhookConfiguration{}, &admissionregistrationv1.ValidatingWebhookConfiguration{}
	for _, c := range []client.Object{mutating, validating} {
		Expect(policyWorld.Live.Get(ctx, client.ObjectKey{Name: webhooks.ConfigurationName}, c)).To(Succeed())
		Expect(policyWorld.Live.Delete(ctx, c)).To(Succeed())
	}
	// The API server learns of each configuration a moment after it is written.
	invalid := policy("probe")
	invalid.Spec.Validations[0].Expression = "("
	probe := func() error { return policyWorld.Live.Create(ctx, invalid.DeepCopy(), client.DryRunAll) }
	defer func() {
		for _, c := range []client.Object{mutating, validating} {
			c.SetResourceVersion("")
			c.SetUID("")
			Expect(policyWorld.Live.Create(ctx, c)).To(Succeed())
		}
		Eventually(probe, patience, poll).Should(MatchError(ContainSubstring("ExpressionInvalid")))
	}()
	Eventually(probe, patience, poll).Should(Succeed())
	do()
}
