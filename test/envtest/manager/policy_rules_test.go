//go:build bridge

package manager_test

import (
	"context"
	"errors"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// causes are the field, text and code of each finding of a refusal, on one line.
func causes(err error) []string {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	var out []string
	for _, c := range status.Status().Details.Causes {
		code, layout, _ := strings.Cut(c.Message, "\n")
		out = append(out, c.Field+": "+inOneLine(layout)+" "+code)
	}
	return out
}

var _ = Describe("A policy", func() {
	It("with wrong expressions is refused when it is written, each at its field and position", func(ctx context.Context) {
		p := policy("wrong")
		p.Spec.Validations = []v1alpha1.Validation{
			{Expression: "value.gitlab > 1"}, {Expression: "values.gitlab >"},
			{Expression: "objects.all(a, objects.all(b, objects.all(c, a == b || b == c)))"},
		}
		Expect(causes(write(ctx, p))).To(ConsistOf(
			"spec.validations[0].expression: undeclared reference to 'value' (line 1, column 1) Note: "+
				"an expression can read values, objects, object, oldObject, chart, namespaceObject, and variables.NAME of spec.variables [ExpressionInvalid]",
			And(HavePrefix("spec.validations[1].expression: Syntax error"), ContainSubstring("(line 1, column ")),
			And(HavePrefix("spec.validations[2].expression: may cost up to "), ContainSubstring("for a release of 300 objects"), ContainSubstring("at most 1000000 is allowed")),
		))
	})

	It("refuses a value at the field that set it, in the namespaces it selects", func(ctx context.Context) {
		Expect(write(ctx, policy("fields"))).To(Succeed())
		known(ctx, "fields")
		namespace := selected(ctx, "fields")
		field := "spec.chart.values.gitlab.webservice.minReplicas: " + message
		Expect(causes(write(ctx, withReplicas(namespace, "1")))).To(ConsistOf(field + " Details: found 1, ReleasePolicy fields [PolicyViolated]"))
		Expect(causes(write(ctx, withReplicas(namespace, "")))).To(ConsistOf(
			field + " Details: found 1, the default of chart gitlab 10.4.1, ReleasePolicy fields [PolicyViolated]"))
		Expect(write(ctx, withReplicas(namespace, "2"))).To(Succeed())
		Expect(write(ctx, withReplicas(policyWorld.Namespace(ctx, GinkgoTB()), "1"))).To(Succeed())
	})

	It("lets a resource that broke it before be changed elsewhere, and not to a worse value", func(ctx context.Context) {
		namespace := selected(ctx, "later")
		Expect(write(ctx, withReplicas(namespace, "1"))).To(Succeed())
		Expect(write(ctx, policy("later"))).To(Succeed())
		known(ctx, "later")
		change := func(change func(*v2alpha1.GitLabCore)) error {
			core := &v2alpha1.GitLabCore{}
			Expect(policyWorld.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab"}, core)).To(Succeed())
			patch := client.MergeFrom(core.DeepCopy())
			change(core)
			return policyWorld.Live.Patch(ctx, core, patch)
		}
		Expect(change(func(c *v2alpha1.GitLabCore) { c.Spec.Edition = "ce" })).To(Succeed())
		worse := change(func(c *v2alpha1.GitLabCore) { c.Spec.Chart = withReplicas(namespace, "0").Spec.Chart })
		Expect(causes(worse)).To(ContainElement(ContainSubstring("found 0, ReleasePolicy later")))
	})

	It("tells who may not read a ConfigMap its message, and nothing of the value", func(ctx context.Context) {
		p := policy("quiet")
		p.Spec.Validations[0].MessageExpression = "'found ' + string(values.gitlab.webservice.minReplicas) + ' replicas'"
		Expect(write(ctx, p)).To(Succeed())
		known(ctx, "quiet")
		namespace := selected(ctx, "quiet")
		Expect(policyWorld.Live.Create(ctx, settings(namespace, "1"))).To(Succeed())
		from := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "settings"}
		Expect(causes(write(ctx, withReplicas(namespace, "", from)))).To(ConsistOf(
			"spec.chart.valuesFrom[0]: " + message + " Details: ReleasePolicy quiet [PolicyViolated]"))
		Expect(causes(write(ctx, withReplicas(namespace, "1")))).To(ConsistOf(ContainSubstring("found 1 replicas")))
	})
})

// reported waits until a condition of an instance holds a text, and returns the instance.
func reported(ctx context.Context, namespace, condition string, status metav1.ConditionStatus, text string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	Eventually(func() string {
		if err := policyWorld.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab"}, core); err != nil {
			return err.Error()
		}
		c := apimeta.FindStatusCondition(core.Status.Conditions, condition)
		if c == nil || c.Status != status {
			return "the condition is not there"
		}
		return c.Message
	}, patience, poll).Should(ContainSubstring(text))
	return core
}

// applied reports whether the webservice of an instance is in the cluster.
func applied(ctx context.Context, namespace string) bool {
	err := policyWorld.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab-webservice-default"}, &metav1.PartialObjectMetadata{
		TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
	})
	return err == nil
}

var _ = Describe("A release that no webhook saw", Serial, func() {
	It("is not applied while it breaks a policy", func(ctx context.Context) {
		Expect(write(ctx, policy("unseen"))).To(Succeed())
		known(ctx, "unseen")
		namespace := selected(ctx, "unseen")
		unwatched(ctx, func() { Expect(policyWorld.Live.Create(ctx, withReplicas(namespace, "1"))).To(Succeed()) })
		reported(ctx, namespace, v2alpha1.ConditionInitialized, metav1.ConditionFalse, message)
		Expect(applied(ctx, namespace)).To(BeFalse())
	})

	It("goes on when the policy comes later, which is reported, and takes no further value that breaks one", func(ctx context.Context) {
		namespace := selected(ctx, "running")
		Expect(policyWorld.Live.Create(ctx, settings(namespace, "1"))).To(Succeed())
		from := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "settings"}
		Expect(write(ctx, withReplicas(namespace, "", from))).To(Succeed())
		Eventually(func() bool { return applied(ctx, namespace) }, patience, poll).Should(BeTrue())

		Expect(write(ctx, policy("running"))).To(Succeed())
		core := reported(ctx, namespace, v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, message)
		Expect(apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionInitialized)).To(BeTrue())
		Expect(core.Status.Policies.Broken).To(ConsistOf("running/spec.validations[0]"))

		Expect(policyWorld.Live.Update(ctx, settings(namespace, "2"))).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(policyWorld.Live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
			g.Expect(core.Status.Policies.Broken).To(BeEmpty())
			g.Expect(apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())
		}, patience, poll).Should(Succeed())

		Expect(policyWorld.Live.Update(ctx, settings(namespace, "1"))).To(Succeed())
		reported(ctx, namespace, v2alpha1.ConditionInitialized, metav1.ConditionFalse, message)
		scaler := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}}
		Expect(policyWorld.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab-webservice-default"}, scaler)).To(Succeed())
	})
})
