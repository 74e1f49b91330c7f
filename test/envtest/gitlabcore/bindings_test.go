package gitlabcore_test

import (
	"context"
	"maps"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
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
		Expect(message).To(And(ContainSubstring("spec.chart.valuesFrom[0]"), ContainSubstring("second factors")))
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
		Expect(i.told(v2alpha1.ReasonDataDetached)).To(ContainElement(ContainSubstring("/moved: an empty database")))
	}, Entry("by the version record", true), Entry("by the live objects, where an earlier operator wrote the record", false))

	It("hold nothing and warn of nothing because the record is of the first format", func(ctx context.Context) {
		i := old(ctx)
		record, key := &corev1.ConfigMap{}, client.ObjectKey{Namespace: i.namespace, Name: version.RecordName("instance")}
		Expect(w.Live.Get(ctx, key, record)).To(Succeed())
		places := version.ParseDatabase(record.Data).Bindings
		maps.DeleteFunc(places, func(id, _ string) bool {
			return regexp.MustCompile(`^(format|gitaly-endpoint/|redis/|database/(ci|sec) of )|migrations$`).MatchString(id)
		})
		record.Data["bindings"] = version.Database{Bindings: places}.Data()["bindings"]
		Expect(w.Live.Update(ctx, record)).To(Succeed())

		i.restart()
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(i.told(v2alpha1.ReasonDataDetached)).To(BeEmpty())
		Expect(w.Live.Get(ctx, key, record)).To(Succeed())
		Expect(version.ParseDatabase(record.Data).Bindings).To(HaveKey("database/sec of webservice"))
	})
})
