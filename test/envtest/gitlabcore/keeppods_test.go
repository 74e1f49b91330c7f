package gitlabcore_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// storageFormat is a second Gitaly, since that of the test chart mounts no Secret. It mounts the volume "a".
const storageFormat = `{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"storage","labels":{"app":"gitaly"}},
	"spec":{"selector":{"matchLabels":{"storage":"2"}},"template":{"metadata":{"labels":{"storage":"2"}},"spec":{
	"containers":[{"name":"gitaly","image":"gitaly:1","volumeMounts":[{"name":"a","mountPath":"/a"}]}],"volumes":[%s]}}}}`

const (
	emptyVolume   = `{"name":"a","emptyDir":{}}`
	partnerVolume = `{"name":"a","secret":{"secretName":"partner","items":[{"key":"ca","path":"ca"}]}}`
)

func (i *instance) declareStorage(ctx context.Context, volumes string, others ...string) {
	objects := append([]string{fmt.Sprintf(storageFormat, volumes)}, others...)
	i.setValues(ctx, `{"extraResources":[`+strings.Join(objects, ",")+`]}`)
}

// storageGeneration reconciles, lets the pods start, and returns the generation of the second Gitaly.
func (i *instance) storageGeneration(ctx context.Context) int {
	GinkgoHelper()
	i.pass(ctx)
	i.started(ctx)

	set := &appsv1.StatefulSet{}
	Expect(i.exists(ctx, set, "storage")).To(BeTrue())

	return int(set.Generation)
}

func (i *instance) createPartnerSecret(ctx context.Context, key string) {
	GinkgoHelper()
	Expect(w.Live.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "partner"}, StringData: map[string]string{key: "x"},
	})).To(Succeed())
}

func (i *instance) missedMount(ctx context.Context) string {
	GinkgoHelper()

	return says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonMountedSecretMissing)
}

var _ = Describe("A workload whose new pods need a missing Secret", func() {
	It("keeps its pods and their ConfigMap until the Secret has the key", func(ctx context.Context) {
		i := old(ctx)
		i.declareStorage(ctx, `{"name":"a","configMap":{"name":"earlier"}}`,
			`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"earlier"}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		i.declareStorage(ctx, partnerVolume)
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(1))
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).To(ContainElement(HaveField("Name", "NEW")))
		Expect(i.exists(ctx, &corev1.ConfigMap{}, "earlier")).To(BeTrue())

		i.restart()
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner does not exist"))
		Expect(i.read(ctx).Status.Serving).To(BeTrue())
		writes := i.counts.Writes.Load()
		i.pass(ctx)
		Expect(i.counts.Writes.Load()).To(Equal(writes))

		i.createPartnerSecret(ctx, "other")
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner has no key ca"))
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		i.patchSecret(ctx, "partner", `{"stringData":{"ca":"x"}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(2))
		Expect(i.exists(ctx, &corev1.ConfigMap{}, "earlier")).To(BeFalse())
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	})

	It("keeps its pods after a key is removed, until an edit stops using the Secret", func(ctx context.Context) {
		i := old(ctx)
		i.createPartnerSecret(ctx, "ca")
		i.declareStorage(ctx, partnerVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))
		i.pass(ctx)

		i.patchSecret(ctx, "partner", `{"data":{"ca":null}}`)
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner has no key ca"))
		i.restart()
		says(i.pass(ctx), v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)

		i.declareStorage(ctx, partnerVolume+`,{"name":"b","emptyDir":{}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		By("also while drift is corrected from the last apply")
		i.setValues(ctx, `{"global":{"edition":"none"}}`)
		i.restart()
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		i.setValues(ctx, `{"global":{"edition":null}}`)
		i.declareStorage(ctx, emptyVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(2))
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	})

	It("keeps a pod that is not ready at the moment", func(ctx context.Context) {
		i := old(ctx)
		i.createPartnerSecret(ctx, "ca")
		i.declareStorage(ctx, partnerVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))
		i.pass(ctx)

		i.patchSecret(ctx, "partner", `{"data":{"ca":null}}`)
		i.takeDown(ctx, "gitaly")
		i.declareStorage(ctx, partnerVolume+`,{"name":"b","emptyDir":{}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		i.patchSecret(ctx, "partner", `{"stringData":{"ca":"x"}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(2))
	})

	It("stays paused in an upgrade, which goes on when the key is back", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		Expect(i.webservice(ctx).Spec.Paused).To(BeTrue())

		i.patchSecret(ctx, "redis", `{"data":{"password":null}}`)
		for range 5 {
			i.ended(ctx, nil)
			i.rolledOut(ctx)
			Expect(i.pass(ctx).Status.Upgrade.Step).NotTo(Equal(v2alpha1.UpgradeMigrations))
		}
		Expect(i.webservice(ctx).Spec.Paused).To(BeTrue())
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret redis has no key password"))

		i.patchSecret(ctx, "redis", `{"stringData":{"password":"first"}}`)
		Expect(i.upgraded(ctx).Status.Version).To(Equal("10.4.1"))
	})

	It("is applied if it is new, or if its pods can start all the same", func(ctx context.Context) {
		i := old(ctx)
		for n, step := range []struct {
			name, volumes string
			others        []string
		}{
			{name: "an installation", volumes: partnerVolume},
			{name: "an optional mount", volumes: `{"name":"a","secret":{"secretName":"optional","optional":true}}`},
			{name: "an unused volume", volumes: emptyVolume + `,{"name":"b","secret":{"secretName":"unused"}}`},
			{name: "a CSI driver", volumes: `{"name":"a","secret":{"secretName":"synced"}},
				{"name":"b","csi":{"driver":"secrets-store.csi.k8s.io","volumeAttributes":{"secretProviderClass":"vault"}}}`},
			{name: "a rendered Secret", volumes: partnerVolume, others: []string{
				`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"partner"},"stringData":{"ca":"x"}}`,
			}},
		} {
			i.declareStorage(ctx, step.volumes, step.others...)
			Expect(i.storageGeneration(ctx)).To(Equal(n+1), step.name)
		}
	})

	It("keeps an upgrade from migrating", func(ctx context.Context) {
		i := old(ctx)
		i.declareStorage(ctx, emptyVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		i.asks(ctx, "10.4.1")
		i.declareStorage(ctx, partnerVolume)
		for range 3 {
			Expect(i.storageGeneration(ctx)).To(Equal(1))
		}
		Expect(i.allJobs(ctx)).NotTo(ContainElement(HaveField("Labels", HaveKey(upgrade.LabelStep))))
		Expect(i.read(ctx).Status.Conditions).To(ContainElement(And(
			HaveField("Type", v2alpha1.ConditionReady), HaveField("Message", ContainSubstring("Secret partner")))))

		i.createPartnerSecret(ctx, "ca")
		Expect(i.upgraded(ctx).Status.Version).To(Equal("10.4.1"))
		Expect(i.storageGeneration(ctx)).To(Equal(2))
	})

	It("is restarted for another Secret only when the key is back", func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		i.pass(ctx)
		generation := i.webservice(ctx).Generation

		i.patchSecret(ctx, "redis", `{"data":{"password":null}}`)
		i.patchSecret(ctx, "postgresql", `{"stringData":{"password":"second"}}`)
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret redis has no key password"))
		Expect(says(i.pass(ctx), v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonSecretChanged)).
			To(And(ContainSubstring("do not restart deployment/"+webservice), Not(ContainSubstring("kubectl"))))
		Expect(i.webservice(ctx).Generation).To(Equal(generation))

		i.patchSecret(ctx, "redis", `{"stringData":{"password":"first"}}`)
		i.pass(ctx)
		Expect(i.webservice(ctx).Generation).To(Equal(generation + 1))
	})
})
