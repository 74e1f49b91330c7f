package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func (i *instance) configMap(name string, data map[string]string) *corev1.ConfigMap {
	return &corev1.ConfigMap{Data: data, ObjectMeta: metav1.ObjectMeta{
		Namespace: i.namespace, Name: name, Labels: map[string]string{object.LabelConfigSource: "true", "operator.gitlab.com/record-of": "instance"},
	}}
}

func (i *instance) railsSecret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}, StringData: map[string]string{"secrets.yml": "production: {}"}}
}

func (i *instance) image(ctx context.Context) string {
	GinkgoHelper()
	return i.webservice(ctx).Spec.Template.Spec.Containers[0].Image
}

// installedWithSecrets is an instance on an external database whose Job has generated the Rails secret.
func installedWithSecrets(ctx context.Context) *instance {
	GinkgoHelper()
	i := create(ctx, withHooks)
	i.setValues(ctx, `{"global":{"psql":{"host":"postgresql","password":{"secret":"postgresql"}}}}`)
	i.pass(ctx)
	Expect(w.Live.Create(ctx, i.railsSecret("instance-rails-secret"))).To(Succeed())
	i.ends(ctx, secretsJob, batchv1.JobComplete)
	Expect(i.pass(ctx).Status.Version).To(Equal("10.4.0"))
	return i
}

var _ = Describe("The database of a GitLabCore", Label("guard"), func() {
	It("is not given to an older GitLab or one that skips a minor, by valuesFrom either", func(ctx context.Context) {
		i := old(ctx)
		pin := i.configMap("pin", nil)
		Expect(w.Live.Create(ctx, pin)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "pin"}}
		})
		set := func(values string) *v2alpha1.GitLabCore {
			pin.Data = map[string]string{"values.yaml": values}
			Expect(w.Live.Update(ctx, pin)).To(Succeed())
			i.pass(ctx)
			return i.pass(ctx)
		}
		refused := func(values, reason string) {
			GinkgoHelper()
			core := set(values)
			Expect(says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, reason)).To(ContainSubstring("19.3.0"))
			says(core, v2alpha1.ConditionReady, metav1.ConditionFalse, reason)
			Expect(i.image(ctx)).To(HaveSuffix("v19.3.0"))
		}
		refused("global: {gitlabVersion: 19.0.2}", v2alpha1.ReasonDowngradeRefused)
		refused("gitlab: {migrations: {image: {tag: v19.0.2-ee}}}", v2alpha1.ReasonDowngradeRefused)
		i.asks(ctx, "10.5.0")
		refused("global: {gitlabVersion: 19.5.0}", v2alpha1.ReasonUpgradePathBroken)

		By("keeping the next minor back while its chart is missing")
		i.asks(ctx, "10.4.9")
		says(set("global: {gitlabVersion: 19.4.9}"), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonChartUnavailable)
		Expect(i.image(ctx)).To(HaveSuffix("v19.3.0"))

		By("upgrading with the next minor, which then is the floor of a re-created resource")
		i.asks(ctx, "10.4.1")
		Expect(i.upgraded(ctx).Status.GitLabVersion).To(Equal("19.4.9"))
		i.restore(ctx, nil)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart.ValuesFrom = nil })
		Expect(says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDowngradeRefused)).To(ContainSubstring("from 19.4.9 to 19.4.1"))
	})

	It("keeps a re-created resource waiting until its Secrets are restored", func(ctx context.Context) {
		i := installedWithSecrets(ctx)
		i.restore(ctx, nil)
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, i.railsSecret("instance-rails-secret")))).To(Succeed())
		i.pass(ctx)
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)).To(And(
			ContainSubstring("missing: instance-rails-secret;"), ContainSubstring("kubectl delete configmap -n "+i.namespace+" "+versionRecord)))
		Expect(i.exists(ctx, &batchv1.Job{}, secretsJob)).To(BeFalse())
		Expect(w.Live.Create(ctx, i.railsSecret("instance-rails-secret"))).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHooksRunning)
	})

	It("gets no GitLabSecrets over the record of an earlier operator, until that is deleted", func(ctx context.Context) {
		i := create(ctx, withHooks)
		i.asks(ctx, "10.5.0")
		record := i.configMap(versionRecord, map[string]string{"version": "10.5.0", "gitlabVersion": "19.5.0", "lastAttemptedVersion": "10.5.0"})
		Expect(w.Live.Create(ctx, record)).To(Succeed())
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)).To(ContainSubstring("instance-rails-secret"))
		Expect(i.exists(ctx, &v2alpha1.GitLabSecrets{}, "instance")).To(BeFalse())
		i.removeConfigMap(ctx, versionRecord)
		i.pass(ctx)
		Expect(i.exists(ctx, &v2alpha1.GitLabSecrets{}, "instance")).To(BeTrue())
	})

	It("is refused to a renamed resource, which with the annotation takes on its floor and waits for its keys", func(ctx context.Context) {
		i := installedWithSecrets(ctx)
		first := i.read(ctx)
		Expect(w.Live.Delete(ctx, first)).To(Succeed())
		Expect(i.gone(ctx)).To(BeTrue())
		renamed := &v2alpha1.GitLabCore{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "renamed"}, Spec: first.Spec}
		Expect(w.Live.Create(ctx, renamed)).To(Succeed())
		reports := func(reason string) string {
			GinkgoHelper()
			Expect(w.Live.Update(ctx, renamed)).To(Succeed())
			Expect(i.reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(renamed)})).Error().NotTo(HaveOccurred())
			Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(renamed), renamed)).To(Succeed())
			Expect(i.exists(ctx, &appsv1.Deployment{}, "renamed-webservice-default")).To(BeFalse())
			return says(renamed, v2alpha1.ConditionInitialized, metav1.ConditionFalse, reason)
		}
		Expect(reports(v2alpha1.ReasonAdmissionRefused)).To(ContainSubstring(version.AnnotationUseDatabaseOf + ": instance"))
		renamed.Annotations = map[string]string{version.AnnotationUseDatabaseOf: "instance"}
		renamed.Spec.Version.Version = "10.3.0"
		reports(v2alpha1.ReasonDowngradeRefused)
		renamed.Spec.Version.Version = "10.4.0"
		Expect(reports(v2alpha1.ReasonWaitingForSecrets)).To(ContainSubstring("renamed-rails-secret"))
		Expect(w.Live.Create(ctx, i.railsSecret("renamed-rails-secret"))).To(Succeed())
		reports(v2alpha1.ReasonHooksRunning)
	})
})
