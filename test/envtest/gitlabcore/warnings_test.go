package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

var _ = Describe("A warning about a GitLabCore", func() {
	It("of values that changed in a ConfigMap is told once, and stays in a condition until it is over", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := small(namespace)
			core.Annotations = map[string]string{gitlabchart.AnnotationExternalRoutes: "http,ssh"}
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
			return core
		})
		more := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "more", Labels: map[string]string{object.LabelConfigSource: "true"}},
			Data:       map[string]string{"values.yaml": "global: {hosts: {https: false}}\n"},
		}
		Expect(w.Live.Create(ctx, more)).To(Succeed())
		Expect(apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())
		Expect(i.told(v2alpha1.EventConfigWarning)).To(BeEmpty())

		more.Data["values.yaml"] = "registry: {enbled: false}\n"
		Expect(w.Live.Update(ctx, more)).To(Succeed())
		core := i.pass(ctx)
		Expect(says(core, v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "UnknownValue")).To(
			And(ContainSubstring("spec.chart.valuesFrom[0]"), ContainSubstring("enbled")))
		Expect(core).To(expect.ObeyStatusLaws())
		i.restart()
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventConfigWarning)).To(HaveLen(1))

		more.Data["values.yaml"] = "global: {hosts: {https: false}}\n"
		Expect(w.Live.Update(ctx, more)).To(Succeed())
		Expect(apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())
	})

	It("about RBAC that is not applied is told when its list changes, with the command that prints it", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventObjectsSkipped)).To(ConsistOf(And(
			ContainSubstring("Role instance-webservice"), ContainSubstring("portcullis render --rbac -f FILE"))))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.1" })
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventObjectsSkipped)).To(BeEmpty())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.Values.Raw = []byte(`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false}},
				"extraResources":[{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role","metadata":{"name":"another"},"rules":[]}]}`)
		})
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventObjectsSkipped)).To(ConsistOf(ContainSubstring("another")))
	})
})
