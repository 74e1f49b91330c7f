package gitlabcore_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// settingsVolume replaces the volume "a" of storageFormat.
	settingsVolume = `{"name":"a","configMap":{"name":"settings"}}`
	// settingsWithPartner adds the Secret "partner" to it.
	settingsWithPartner = `{"name":"a","projected":{"sources":[{"configMap":{"name":"settings"}},{"secret":{"name":"partner"}}]}}`

	partnerSigner = `{"global":{"email":{"smime":{"secretName":"partner"}}}}`
)

func settingsOf(name, text string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":%q},"data":{"text":%q}}`, name, text)
}

// readerOf is a Deployment that reads the ConfigMaps "settings" and "own", and has a checksum as charts do.
func readerOf(checksum string) string {
	return fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"reader"},"spec":{
		"selector":{"matchLabels":{"app":"reader"}},"template":{"metadata":{"labels":{"app":"reader"},"annotations":{"checksum":%q}},
		"spec":{"containers":[{"name":"main","image":"reader:1","envFrom":[{"configMapRef":{"name":"settings"}},{"configMapRef":{"name":"own"}}]}]}}}}`,
		checksum)
}

// textOf reconciles, and returns the key "text" of a ConfigMap.
func (i *instance) textOf(ctx context.Context, name string) string {
	GinkgoHelper()
	i.pass(ctx)
	i.started(ctx)

	configMap := &corev1.ConfigMap{}
	Expect(i.exists(ctx, configMap, name)).To(BeTrue())

	return configMap.Data["text"]
}

func (i *instance) setText(ctx context.Context, name, text string) {
	GinkgoHelper()
	configMap := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}}
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"text":%q}}`, text))
	Expect(w.Live.Patch(ctx, configMap, patch)).To(Succeed())
}

func (i *instance) removeSecretNamed(ctx context.Context, name string) {
	GinkgoHelper()
	Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}})).To(Succeed())
}

// withSettings returns an instance whose second Gitaly runs with the text "first", and has been asked for "second".
func withSettings(ctx context.Context) *instance {
	GinkgoHelper()
	i := old(ctx)
	i.declareStorage(ctx, settingsVolume, settingsOf("settings", "first"))
	Expect(i.textOf(ctx, "settings")).To(Equal("first"))
	i.declareStorage(ctx, settingsWithPartner, settingsOf("settings", "second"))

	return i
}

// staysCancelable reconciles a few times, and expects that the upgrade has not begun.
func (i *instance) staysCancelable(ctx context.Context) {
	GinkgoHelper()
	for range 3 {
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal(i.read(ctx).Status.Version))
		i.started(ctx)
	}
	Expect(i.allJobs(ctx)).NotTo(ContainElement(HaveField("Labels", HaveKey(upgrade.LabelStep))))
	Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner does not exist"))
}

var _ = Describe("The ConfigMaps of a workload that keeps its pods", func() {
	It("stay as they were, also after drift and a restart of the operator", func(ctx context.Context) {
		i := withSettings(ctx)
		i.setText(ctx, "settings", "changed before the edit was seen")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		i.setText(ctx, "settings", "changed")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		i.restart()
		i.removeConfigMap(ctx, "settings")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		By("also if they are no longer rendered")
		i.declareStorage(ctx, partnerVolume)
		i.pass(ctx)
		i.restart()
		i.setText(ctx, "settings", "changed")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		i.declareStorage(ctx, settingsWithPartner, settingsOf("settings", "third"))
		i.createPartnerSecret(ctx, "ca")
		Expect(i.textOf(ctx, "settings")).To(Equal("third"))
		Expect(i.storageGeneration(ctx)).To(Equal(2))
	})

	It("change together with the pods while the spec is refused", func(ctx context.Context) {
		i := withSettings(ctx)
		i.pass(ctx)
		i.setValues(ctx, `{"global":{"edition":"none"}}`)
		i.restart()
		i.setText(ctx, "settings", "changed")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		i.createPartnerSecret(ctx, "ca")
		Expect(i.textOf(ctx, "settings")).To(Equal("second"))
		Expect(i.storageGeneration(ctx)).To(Equal(2))

		By("and do not go back when the pods are kept again")
		i.restart()
		i.setValues(ctx, `{"global":{"edition":null}}`)
		i.declareStorage(ctx, `{"name":"a","secret":{"secretName":"other"}}`, settingsOf("settings", "third"))
		Expect(i.textOf(ctx, "settings")).To(Equal("second"))
	})

	It("are taken from the cluster if the stored copy is lost", func(ctx context.Context) {
		i := withSettings(ctx)
		i.removeSecretNamed(ctx, "instance-last-applied")
		i.restart()
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))

		i.restart()
		i.setText(ctx, "settings", "changed")
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))
	})

	It("stay while the Secret cannot be read", func(ctx context.Context) {
		i := withSettings(ctx)
		working := i.client
		i.client = world.Through(working, func(_ context.Context, call world.Call, send func() error) error {
			if call.Reads() && call.Name == "partner" {
				return errors.New("no answer")
			}
			return send()
		})
		i.restart()
		i.fails(ctx)

		i.client = working
		i.restart()
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))
	})

	It("are not given to a new Job", func(ctx context.Context) {
		const job = `{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"migrate"},"spec":{"template":{"spec":{"restartPolicy":"Never",
			"containers":[{"name":"main","image":"migrate:1","envFrom":[{"configMapRef":{"name":"settings"}}]}]}}}}`
		i := withSettings(ctx)
		i.declareStorage(ctx, settingsWithPartner, settingsOf("settings", "second"), job)
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner does not exist"))
		writes := i.counts.Writes.Load()
		i.pass(ctx)
		Expect(i.counts.Writes.Load()).To(Equal(writes))

		i.restart()
		i.pass(ctx)
		Expect(i.exists(ctx, &batchv1.Job{}, "migrate")).To(BeFalse())

		i.createPartnerSecret(ctx, "ca")
		Expect(i.textOf(ctx, "settings")).To(Equal("second"))
		Expect(i.exists(ctx, &batchv1.Job{}, "migrate")).To(BeTrue())
	})

	It("keep the pods of another workload only if they would change", func(ctx context.Context) {
		i := old(ctx)
		declare := func(volume, shared, own string) int {
			i.declareStorage(ctx, volume, settingsOf("settings", shared), settingsOf("own", own), readerOf(shared+own))
			i.pass(ctx)

			reader := &appsv1.Deployment{}
			Expect(i.exists(ctx, reader, "reader")).To(BeTrue())
			return int(reader.Generation)
		}
		Expect(declare(settingsVolume, "first", "first")).To(Equal(1))
		i.started(ctx)

		Expect(declare(settingsWithPartner, "first", "second")).To(Equal(2))
		Expect(i.textOf(ctx, "own")).To(Equal("second"))

		Expect(declare(settingsWithPartner, "third", "third")).To(Equal(2))
		Expect(i.textOf(ctx, "settings")).To(Equal("first"))
		Expect(i.textOf(ctx, "own")).To(Equal("second"))
		Expect(says(i.read(ctx), v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)).
			To(ContainSubstring("Deployment reader keeps its pods, because it shares a ConfigMap with StatefulSet storage"))

		i.createPartnerSecret(ctx, "ca")
		Expect(declare(settingsWithPartner, "third", "third")).To(Equal(3))
		Expect(i.textOf(ctx, "own")).To(Equal("third"))
	})
})

var _ = Describe("A workload whose new pods need a missing ConfigMap", func() {
	It("keeps its pods until the ConfigMap has the key", func(ctx context.Context) {
		i := old(ctx)
		i.declareStorage(ctx, emptyVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		const volume = `{"name":"a","configMap":{"name":"company-ca","items":[{"key":"text","path":"ca"}]}}`
		i.declareStorage(ctx, volume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))
		Expect(i.missedMount(ctx)).To(HavePrefix("ConfigMap company-ca does not exist"))
		Expect(i.reconciler.Engine.Memory.AwaitsConfigMap(i.read(ctx).UID, "company-ca")).To(BeTrue())
		writes := i.counts.Writes.Load()
		i.pass(ctx)
		Expect(i.counts.Writes.Load()).To(Equal(writes))

		Expect(w.Live.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "company-ca"}})).To(Succeed())
		Expect(i.missedMount(ctx)).To(HavePrefix("ConfigMap company-ca has no key text"))

		i.setText(ctx, "company-ca", "x")
		Expect(i.storageGeneration(ctx)).To(Equal(2))
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)

		By("also after the ConfigMap is deleted")
		i.removeConfigMap(ctx, "company-ca")
		i.declareStorage(ctx, volume+`,{"name":"b","emptyDir":{}}`)
		Expect(i.storageGeneration(ctx)).To(Equal(2))
	})

	It("is applied if it is new, or if its pods can start all the same", func(ctx context.Context) {
		i := old(ctx)
		for n, step := range []struct {
			name, volumes string
			others        []string
		}{
			{name: "an installation", volumes: settingsVolume},
			{name: "an optional mount", volumes: `{"name":"a","configMap":{"name":"optional","optional":true}}`},
			{name: "an unused volume", volumes: emptyVolume + `,{"name":"b","configMap":{"name":"unused"}}`},
			{name: "a rendered ConfigMap", volumes: settingsVolume, others: []string{settingsOf("settings", "x")}},
		} {
			i.declareStorage(ctx, step.volumes, step.others...)
			Expect(i.storageGeneration(ctx)).To(Equal(n+1), step.name)
		}
	})

	It("is not restarted for a changed Secret", func(ctx context.Context) {
		i := old(ctx)
		Expect(w.Live.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "company-ca"}})).To(Succeed())
		i.setValues(ctx, `{"global":{"certificates":{"customCAs":[{"configMap":"company-ca"}]}}}`)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		i.pass(ctx)
		i.started(ctx)
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		i.pass(ctx)
		generation := i.webservice(ctx).Generation

		i.removeConfigMap(ctx, "company-ca")
		i.patchSecret(ctx, "postgresql", `{"stringData":{"password":"second"}}`)
		Expect(says(i.pass(ctx), v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonSecretChanged)).
			To(ContainSubstring("do not restart deployment/" + webservice))
		Expect(i.webservice(ctx).Generation).To(Equal(generation))
	})
})

var _ = Describe("An upgrade while webservice needs a missing Secret", func() {
	var i *instance
	BeforeEach(func(ctx context.Context) {
		i = create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		i.started(ctx)
		Expect(i.pass(ctx).Status.Version).To(Equal("10.4.0"))
	})

	It("waits even if it is a patch, can be canceled, and begins once the Secret exists", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		i.pass(ctx)
		i.asks(ctx, "10.4.1")
		i.staysCancelable(ctx)
		says(i.read(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonInstanceUnhealthy)

		i.restart()
		i.staysCancelable(ctx)

		i.asks(ctx, "10.4.0")
		Expect(i.pass(ctx).Status.Upgrade).To(BeNil())

		i.asks(ctx, "10.4.1")
		i.pass(ctx)
		i.createPartnerSecret(ctx, "tls.key")
		Expect(i.upgraded(ctx).Status.Version).To(Equal("10.4.1"))
	})

	It("waits if the mount comes with the version, until an edit drops it", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		i.asks(ctx, "10.4.1")
		i.staysCancelable(ctx)

		i.setValues(ctx, `{"global":{"email":null}}`)
		Expect(i.upgraded(ctx).Status.Version).To(Equal("10.4.1"))
	})

	It("begins if the edit that asks for it also drops the mount", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner does not exist"))

		i.setValues(ctx, `{"global":{"email":null}}`)
		i.asks(ctx, "10.4.1")
		Expect(i.upgraded(ctx).Status.Version).To(Equal("10.4.1"))
	})

	It("waits if the edit that asks for it changes other values", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		i.pass(ctx)

		i.setValues(ctx, `{"global":{"time_zone":"Europe/Berlin"}}`)
		i.asks(ctx, "10.4.1")
		i.staysCancelable(ctx)
	})

	It("begins if it brings the source of the Secret", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		i.setValues(ctx, `{"extraResources":[{"apiVersion":"v1","kind":"Service","metadata":{"name":"signed",
			"annotations":{"service.beta.openshift.io/serving-cert-secret-name":"partner"}},"spec":{"ports":[{"port":443}]}}]}`)
		i.asks(ctx, "10.4.1")
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})

	It("begins with the annotation that the message names", func(ctx context.Context) {
		i.setValues(ctx, partnerSigner)
		i.asks(ctx, "10.4.1")
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonMountedSecretMissing)).
			To(ContainSubstring(v2alpha1.AnnotationIgnoreHealth + "=10.4.1/Preflight"))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, v2alpha1.AnnotationIgnoreHealth, "10.4.1/Preflight")
		})
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})
})
