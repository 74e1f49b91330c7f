package gitlabcore_test

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var _ = Describe("Values that are bound to stored data", func() {
	DescribeTable("are held when they change through valuesFrom, until that change is accepted", func(ctx context.Context, recorded bool) {
		i := old(ctx)
		source := i.configMap("more", map[string]string{"values.yaml": "{}"})
		Expect(w.Live.Create(ctx, source)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
		})
		i.pass(ctx)
		if !recorded {
			record := &corev1.ConfigMap{}
			Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: i.namespace, Name: version.RecordName("instance")}, record)).To(Succeed())
			Expect(record.Data).To(HaveKey("bindings"))
			delete(record.Data, "bindings")
			Expect(w.Live.Update(ctx, record)).To(Succeed())
		}
		set := func(values string) *v2alpha1.GitLabCore {
			source.Data = map[string]string{"values.yaml": values}
			Expect(w.Live.Update(ctx, source)).To(Succeed())
			i.pass(ctx)
			return i.pass(ctx)
		}
		mounts := func(secret string) OmegaMatcher {
			return ContainElement(HaveField("Projected", And(Not(BeNil()), HaveField("Sources", ContainElement(HaveField("Secret.Name", secret))))))
		}

		message := says(set("global: {railsSecrets: {secret: other}}"), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
		Expect(message).To(And(ContainSubstring("spec.chart.valuesFrom[0]"), ContainSubstring("two-factor secrets")))
		Expect(i.webservice(ctx).Spec.Template.Spec.Volumes).To(mounts("instance-rails-secret"))

		By("repairing what runs meanwhile")
		Expect(w.Live.Delete(ctx, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: webservice}})).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
		Expect(i.exists(ctx, &corev1.Service{}, webservice)).To(BeTrue())
		Expect(i.webservice(ctx).Spec.Template.Spec.Volumes).To(mounts("instance-rails-secret"))

		accepted := regexp.MustCompile(`rails-keys\.\w+`).FindString(message)
		Expect(accepted).NotTo(BeEmpty(), message)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, binding.AnnotationAccept, accepted)
		})
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec.Template.Spec.Volumes).To(mounts("other"))

		By("holding the next change, which the annotation does not cover")
		says(set("global: {railsSecrets: {secret: third}}"), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
		Expect(i.webservice(ctx).Spec.Template.Spec.Volumes).To(mounts("other"))

		By("applying a move of the database, with an event")
		set("global: {railsSecrets: {secret: other}, psql: {database: moved}}")
		Expect(i.told(v2alpha1.ReasonDataDetached)).To(ContainElement(ContainSubstring("/moved; an empty database")))
	}, Entry("by the version record", true), Entry("by the live objects, where an earlier operator wrote the record", false))

	DescribeTable("hold nothing and warn of nothing because an earlier operator wrote the record", func(ctx context.Context, release string) {
		i := old(ctx)
		before := i.workloadStates(ctx)
		record := &corev1.ConfigMap{}
		Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
		typed := record.Data["bindings"]
		write := func(oldName, newName string) {
			Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
			text := testfile.Text(GinkgoTB(), "testdata/"+release+"-record.json")
			Expect(json.Unmarshal([]byte(strings.ReplaceAll(text, oldName, newName)), &record.Data)).To(Succeed())
			Expect(w.Live.Update(ctx, record)).To(Succeed())
			i.restart()
		}
		write("instance-rails-secret", "other")
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
		i.told("")

		write("", "")
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(i.told(v2alpha1.ReasonDataDetached)).To(BeEmpty())
		Expect(i.workloadStates(ctx)).To(Equal(before))
		Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
		Expect(record.Data).To(HaveKeyWithValue("bindings", typed))
	}, Entry("bbbcee83", "bbbcee83"), Entry("14ee4862", "14ee4862"))
})
