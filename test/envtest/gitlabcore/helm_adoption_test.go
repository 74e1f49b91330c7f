package gitlabcore_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// The operator takes over the objects of a Helm release only on request. Helm's record, the release Secret, names the
// chart. While it remains, helm uninstall would still delete the adopted objects.
var _ = Describe("An instance that Helm installed", func() {
	It("is adopted and upgraded only with spec.adoptHelmRelease", Label("slow"), func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.recreateAsHelmRelease(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.setVersion(ctx, "10.5.0")
		before := gitlab.webservice(ctx)

		By("leaving it alone without the field")
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists)
		Expect(message).To(ContainSubstring("spec.adoptHelmRelease"))
		adopted := inventory(ctx, gitlab.namespace, []string{"batch/v1/Job", "v1/ConfigMap"})
		Expect(adopted).To(BeEmpty())

		By("leaving it alone if Helm's release is of another chart")
		other := gitlab.createHelmRecord(ctx, "network-policies")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.AdoptHelmRelease = true })
		core = gitlab.reconcile(ctx)
		message = expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists)
		Expect(message).To(ContainSubstring("no release of chart gitlab"))
		Expect(gitlab.webservice(ctx)).To(Equal(before))
		Expect(ownerLabelOf(ctx, other)).To(Equal("helm"))
		mustDelete(ctx, other)

		By("adopting a release of the chart gitlab, with two components switched off")
		record := gitlab.createHelmRecord(ctx, "gitlab")
		gitlab.setValues(ctx, "gitlab: {sidekiq: {enabled: false}, gitlab-shell: {enabled: false}}")
		gitlab.reconcile(ctx)
		Expect(gitlab.counts.Log()).To(ContainElement(HavePrefix("delete instance-sidekiq")), "it would run old code")
		gitlab.expectPresent(ctx, &appsv1.Deployment{}, shell) // Other leftovers of Helm stay.

		By("upgrading through each minor")
		jobs := gitlab.finishUpgrade(ctx)
		Expect(jobs).To(Equal(migrationJobsOfBothMinors))

		expectTrue(gitlab.reconcile(ctx), v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemoved)
		Expect(ownerLabelOf(ctx, record)).To(Equal("portcullis"))
	})

	It("is forgotten by Helm once its objects are applied", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.4.0")
		gitlab.recreateAsHelmRelease(ctx)
		record := gitlab.createHelmRecord(ctx, "gitlab")

		By("leaving the record to Helm while nothing is applied")
		gitlab.reconcile(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.AdoptHelmRelease = true
			core.Spec.Suspend = true
		})
		gitlab.reconcile(ctx)
		Expect(ownerLabelOf(ctx, record)).To(Equal("helm"))

		By("reporting a record that cannot be relabelled")
		isReachable := false
		gitlab.through(func(_ context.Context, call world.Call, send func() error) error {
			if call.Verb == "patch" && call.Name == record.Name && !isReachable {
				return world.ErrNoAnswer
			}
			return send()
		})
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false })
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains)
		Expect(message).To(HaveSuffix("-l owner=helm,name=instance --overwrite owner=portcullis"))

		By("relabelling it in the next reconcile")
		isReachable = true
		expectTrue(gitlab.reconcile(ctx), v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemoved)
		Expect(ownerLabelOf(ctx, record)).To(Equal("portcullis"))
	})

	It("is forgotten by Helm even if one of its objects cannot be applied", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.4.0")
		gitlab.recreateAsHelmRelease(ctx)
		record := gitlab.createHelmRecord(ctx, "gitlab")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.AdoptHelmRelease = true })
		gitlab.through(func(_ context.Context, call world.Call, send func() error) error {
			if !call.Reads() && call.Name == "instance-gitaly" {
				return world.ErrNoAnswer
			}
			return send()
		})

		_, err := gitlab.reconciler.Reconcile(ctx, request(gitlab.namespace))

		Expect(err).To(MatchError(world.ErrNoAnswer))
		Expect(ownerLabelOf(ctx, record)).To(Equal("portcullis"))
	})

	// The chart generates OpenBao's unseal key. With another key, OpenBao could not read its data.
	It("keeps the Secrets that its chart generated", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.AdoptHelmRelease = true
			core.Spec.OpenBao = &v2alpha1.OpenBao{
				PostgreSQL: v2alpha1.OpenBaoPostgreSQL{
					Host:              "db",
					PasswordSecretRef: v2alpha1.SecretKeyRef{Name: "db", Key: "password"},
				},
				ServiceAccount: v2alpha1.ServiceAccount{Name: "openbao"},
			}
		})

		readSecrets := func() (contents []string) {
			var secrets corev1.SecretList
			gitlab.mustList(ctx, &secrets)
			for _, secret := range secrets.Items {
				contents = append(contents, fmt.Sprint(secret.Name, secret.Labels, secret.Data))
			}
			return contents
		}

		gitlab.reconcile(ctx)
		before := readSecrets()
		Expect(before).To(ContainElement(ContainSubstring("unseal")))

		By("handing the objects to Helm, and adopting them")
		gitlab.recreateAsHelmRelease(ctx)
		gitlab.reconcile(ctx)
		Expect(readSecrets()).To(Equal(before))
	})
})

// ownerLabelOf returns the label by which Helm finds a release Secret. It expects the Secret to have kept its data.
func ownerLabelOf(ctx context.Context, record *corev1.Secret) string {
	GinkgoHelper()
	live := &corev1.Secret{}
	Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(record), live)).To(Succeed())
	Expect(live.Data).To(Equal(record.Data))
	return live.Labels["owner"]
}

// createHelmRecord stores a release Secret as Helm does.
func (i *instance) createHelmRecord(ctx context.Context, chartName string) *corev1.Secret {
	GinkgoHelper()
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	Expect(fmt.Fprintf(compressor, `{"chart":{"metadata":{"name":%q}}}`, chartName)).NotTo(BeZero())
	Expect(compressor.Close()).To(Succeed())
	secret := &corev1.Secret{
		Namespace:  i.namespace,
		Name:       "sh.helm.release.v1.instance.v1",
		Labels:     map[string]string{"owner": "helm", "name": "instance"},
		StringData: map[string]string{"release": base64.StdEncoding.EncodeToString(packed.Bytes())},
	}
	mustCreate(ctx, secret)
	return secret
}
