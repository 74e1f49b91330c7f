package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const webserviceConfig = "instance-webservice"

// filesOf returns the data of a ConfigMap, which is what a restarted pod would read.
func (i *instance) filesOf(ctx context.Context, name string) map[string]string {
	GinkgoHelper()
	configMap := &corev1.ConfigMap{}
	Expect(i.exists(ctx, configMap, name)).To(BeTrue())
	return configMap.Data
}

// From 10.4 on, the stand-in's webservice has no script "configure", like the published chart from 10.6 on.
var _ = Describe("The pods that an upgrade has paused", func() {
	var i *instance
	var oldFiles map[string]string

	BeforeEach(func(ctx context.Context) {
		i = old(ctx)
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		oldFiles = i.filesOf(ctx, webserviceConfig)
		Expect(oldFiles).To(HaveKey("configure"))

		i.createPartnerSecret(ctx, "tls.key")
		i.setValues(ctx, partnerSigner)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		Expect(i.webservice(ctx).Spec.Paused).To(BeTrue())
	})

	It("keep their configuration until the rollout", func(ctx context.Context) {
		Expect(i.filesOf(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("writing nothing while the migration runs")
		i.pass(ctx)
		writes := i.counts.Writes.Load()
		i.pass(ctx)
		Expect(i.counts.Writes.Load()).To(Equal(writes))

		By("restoring a deleted ConfigMap after a restart of the operator")
		i.restart()
		i.removeConfigMap(ctx, webserviceConfig)
		i.pass(ctx)
		Expect(i.filesOf(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("doing without the stored copy")
		i.removeSecretNamed(ctx, "instance-last-applied")
		i.restart()
		i.pass(ctx)
		Expect(i.filesOf(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("applying the new configuration with the rollout")
		i.ends(ctx, i.job(ctx).Name, batchv1.JobComplete)
		i.pass(ctx)
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec.Paused).To(BeFalse())
		Expect(i.filesOf(ctx, webserviceConfig)).To(And(HaveKey("smime.yml.erb"), Not(HaveKey("configure"))))
	})

	It("get a database address that is corrected after the migration has failed", func(ctx context.Context) {
		i.ends(ctx, i.job(ctx).Name, batchv1.JobFailed)
		i.pass(ctx)

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.PostgreSQL.Host = "standby.example.com" })
		i.pass(ctx)

		files := i.filesOf(ctx, webserviceConfig)
		Expect(files["database.yml.erb"]).To(ContainSubstring("standby.example.com"))
		Expect(files).To(And(HaveKey("configure"), Not(HaveKey("smime.yml.erb"))))
	})

	It("are named if a password changes", func(ctx context.Context) {
		i.patchSecret(ctx, "redis", `{"stringData":{"password":"second"}}`)

		core := i.pass(ctx)

		message := says(core, v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonSecretChanged)
		Expect(message).To(ContainSubstring("kubectl delete pod -n %s web-", i.namespace))
		Expect(message).NotTo(ContainSubstring("rollout restart"))
	})
})

var _ = Describe("A restart that the user has begun for a changed password", func() {
	It("is not advised again", func(ctx context.Context) {
		i := old(ctx)
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		i.patchSecret(ctx, "redis", `{"stringData":{"password":"second"}}`)
		says(i.pass(ctx), v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonSecretChanged)

		restart := `{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"` +
			time.Now().Add(time.Minute).Format(time.RFC3339) + `"}}}}}`
		patch := client.RawPatch(types.MergePatchType, []byte(restart))
		Expect(w.Live.Patch(ctx, i.webservice(ctx), patch, client.FieldOwner("kubectl-rollout"))).To(Succeed())

		says(i.pass(ctx), v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonRestarting)
	})
})
