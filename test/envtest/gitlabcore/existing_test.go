package gitlabcore_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const versionRecord = "instance-version-record"

// restore replaces the resource and its objects with copies from a backup.
func (i *instance) restore(ctx context.Context, edit func(*unstructured.Unstructured) bool) {
	GinkgoHelper()
	all := slices.Concat(i.read(ctx).Status.RenderedKinds, []string{"apps.gitlab.com/v2alpha1/GitLabCore"})
	Expect(world.Restore(ctx, w.Live, i.namespace, all, edit)).To(Succeed())
	i.restart()
}

func (i *instance) asks(ctx context.Context, chartVersion string) {
	GinkgoHelper()
	i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = chartVersion })
}

func (i *instance) setValues(ctx context.Context, values string) {
	GinkgoHelper()
	patch := `{"spec":{"chart":{"values":` + values + `}}}`
	Expect(w.Live.Patch(ctx, i.read(ctx), client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
}

func (i *instance) webservice(ctx context.Context) *appsv1.Deployment {
	GinkgoHelper()
	d := &appsv1.Deployment{}
	Expect(i.exists(ctx, d, webservice)).To(BeTrue())
	return d
}

func (i *instance) removeConfigMap(ctx context.Context, name string) {
	GinkgoHelper()
	Expect(w.Live.Delete(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}})).To(Succeed())
}

// migrated plays every controller until the target runs, and returns the Jobs that ran on the way.
func (i *instance) migrated(ctx context.Context) []string {
	GinkgoHelper()
	seen := map[types.UID]string{}
	for range 40 {
		if core := i.pass(ctx); core.Status.Version == core.Spec.Version.Version {
			return slices.Sorted(maps.Values(seen))
		}
		i.ended(ctx, seen)
		i.rolledOut(ctx)
	}
	Fail(fmt.Sprintf("the upgrade does not end: %+v", i.read(ctx).Status))
	return nil
}

// orphan plays the garbage collector to its end: the owner references go, and then the finalizer.
func (i *instance) orphan(ctx context.Context) {
	GinkgoHelper()
	core := i.read(ctx)
	Expect(w.Live.Delete(ctx, core)).To(Succeed())
	for _, kind := range core.Status.RenderedKinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(w.Live.List(ctx, list, client.InNamespace(i.namespace))).To(Succeed())
		for _, o := range list.Items {
			Expect(w.Live.Patch(ctx, &o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`)))).To(Succeed())
		}
	}
}

// helmRecord stores a release Secret as Helm does.
func (i *instance) helmRecord(ctx context.Context, chartName string) *corev1.Secret {
	GinkgoHelper()
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	Expect(fmt.Fprintf(z, `{"chart":{"metadata":{"name":%q}}}`, chartName)).NotTo(BeZero())
	Expect(z.Close()).To(Succeed())
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "sh.helm.release.v1.instance.v1", Labels: map[string]string{"owner": "helm", "name": "instance"}},
		StringData: map[string]string{"release": base64.StdEncoding.EncodeToString(packed.Bytes())},
	}
	Expect(w.Live.Create(ctx, secret)).To(Succeed())
	return secret
}

var bothHops = []string{
	"10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations", "10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations",
}

var _ = Describe("An existing instance", func() {
	DescribeTable("is kept when the collector finished orphaning first", func(ctx context.Context, withInventory bool) {
		i := create(ctx, routed)
		core := i.pass(ctx)
		if !withInventory {
			i.removeConfigMap(ctx, "instance-gitlabcore-inventory")
			i.removeConfigMap(ctx, versionRecord)
		}
		before := inventory(ctx, i.namespace, core.Status.RenderedKinds)
		i.orphan(ctx)
		Expect(i.gone(ctx)).To(BeTrue())
		Expect(inventory(ctx, i.namespace, core.Status.RenderedKinds)).To(Equal(before))
		Expect(i.gatewayClass(ctx)).NotTo(BeNil())
		Expect(i.exists(ctx, &corev1.ConfigMap{}, versionRecord)).To(BeTrue())
	}, Entry("by this operator", true), Entry("by an earlier operator", false))

	It("is kept when a reconcile under way put the owner references back", func(ctx context.Context) {
		i := create(ctx, small)
		i.pass(ctx)
		var once sync.Once
		i.through(func(_ context.Context, call world.Call, send func() error) error {
			if call.Verb == "apply" {
				once.Do(func() { i.orphan(ctx) })
			}
			return send()
		})
		i.pass(ctx)
		Expect(i.webservice(ctx).OwnerReferences).To(HaveLen(1))
		Expect(i.gone(ctx)).To(BeTrue())
		Expect(i.webservice(ctx).OwnerReferences).To(BeEmpty())
	})

	It("refuses a lower version after a deletion, until its record is deleted", func(ctx context.Context) {
		i := create(ctx, small)
		Expect(w.Live.Delete(ctx, i.pass(ctx))).To(Succeed())
		Expect(i.gone(ctx)).To(BeTrue())
		Expect(w.Live.Create(ctx, small(i.namespace))).To(Succeed())
		i.asks(ctx, "10.3.0")
		i.pass(ctx)
		Expect(says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDowngradeRefused)).To(ContainSubstring("from chart 10.4.0"))
		Expect(says(i.read(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonDowngradeRefused)).To(ContainSubstring("explain VersionDowngrade"))
		Expect(i.exists(ctx, &appsv1.Deployment{}, webservice)).To(BeFalse())
		i.removeConfigMap(ctx, versionRecord)
		Expect(i.pass(ctx).Status.Version).To(Equal("10.3.0"))
	})

	It("keeps its recorded version when a resource with an older status is deleted", Label("guard"), func(ctx context.Context) {
		i := create(ctx, small)
		restored := i.pass(ctx)
		restored.Status.Version, restored.Status.LastAttemptedVersion = "10.3.0", "10.3.0"
		Expect(w.Live.Status().Update(ctx, restored)).To(Succeed())
		Expect(w.Live.Delete(ctx, restored)).To(Succeed())
		Expect(i.gone(ctx)).To(BeTrue())
		record := &corev1.ConfigMap{}
		Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
		Expect(record.Data).To(HaveKeyWithValue("version", "10.4.0"))
	})

	It("never overwrites a ConfigMap that has the name of its record", func(ctx context.Context) {
		i := create(ctx, small)
		theirs := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: versionRecord}, Data: map[string]string{"a": "b"}}
		Expect(w.Live.Create(ctx, theirs)).To(Succeed())
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonVersionUnresolved)).To(ContainSubstring(versionRecord))
		Expect(w.Live.Update(ctx, theirs)).To(Succeed(), "it has the resource version it was created with")
	})

	DescribeTable("finishes the hop that a backup was taken in", Label("slow"), func(ctx context.Context, withRecord bool) {
		i := old(ctx)
		i.asks(ctx, "10.5.0")
		i.begin(ctx)
		first := i.job(ctx).Name
		i.restore(ctx, func(u *unstructured.Unstructured) bool { return withRecord || u.GetName() != versionRecord })
		Expect(i.webservice(ctx).Spec.Paused).To(BeTrue())
		Expect(i.migrated(ctx)).To(Equal(bothHops))
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec.Paused).To(BeFalse())
		Expect(i.exists(ctx, &batchv1.Job{}, first)).To(BeFalse(), "a restored object is pruned like any other")
	}, Entry("by its record", true), Entry("by its objects", false))

	DescribeTable("loses a removed variable, and keeps what kubectl added", func(ctx context.Context, tracked bool) {
		const restarted = "kubectl.kubernetes.io/restartedAt"
		i := create(ctx, small)
		i.setValues(ctx, `{"global":{"extraEnv":{"OLD":"x"}}}`)
		i.pass(ctx)
		d := i.webservice(ctx)
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, restarted, "once")
		metav1.SetMetaDataAnnotation(&d.ObjectMeta, "note", "mine")
		Expect(w.Live.Update(ctx, d)).To(Succeed())
		i.restore(ctx, nil)
		if !tracked {
			Expect(w.Live.Patch(ctx, d, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"managedFields":[{}]}}`)))).To(Succeed())
		}
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec).To(Equal(d.Spec))
		i.setValues(ctx, `{"global":{"extraEnv":null}}`)
		i.pass(ctx)
		d = i.webservice(ctx)
		Expect(d.Spec.Template.Spec.Containers[0].Env).NotTo(ContainElement(HaveField("Name", "OLD")))
		Expect(d.Spec.Template.Annotations).To(HaveKey(restarted))
		Expect(d.Annotations).To(HaveKey("note"))
	}, Entry("after a restore", true), Entry("without any managed fields", false))

	It("of Helm is left alone without the opt-in, and upgraded hop by hop with it", Label("slow"), func(ctx context.Context) {
		i := old(ctx)
		i.restore(ctx, world.AsHelm)
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		i.asks(ctx, "10.5.0")
		before := i.webservice(ctx)
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHelmReleaseExists)).To(ContainSubstring("spec.adoptHelmRelease"))
		Expect(inventory(ctx, i.namespace, []string{"batch/v1/Job", "v1/ConfigMap"})).To(BeEmpty())

		other := i.helmRecord(ctx, "network-policies")
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.AdoptHelmRelease = true })
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHelmReleaseExists)).To(ContainSubstring("no release of chart gitlab"))
		Expect(i.webservice(ctx)).To(Equal(before))
		Expect(w.Live.Delete(ctx, other)).To(Succeed())

		record := i.helmRecord(ctx, "gitlab")
		i.setValues(ctx, `{"gitlab":{"sidekiq":{"enabled":false},"gitlab-shell":{"enabled":false}}}`)
		i.pass(ctx)
		Expect(i.counts.Log()).To(ContainElement(HavePrefix("delete instance-sidekiq")), "it would run old code")
		Expect(i.exists(ctx, &appsv1.Deployment{}, shell)).To(BeTrue(), "other leftovers of Helm stay")
		Expect(i.migrated(ctx)).To(Equal(bothHops))
		Expect(says(i.pass(ctx), v2alpha1.ConditionAdopted, metav1.ConditionFalse, v2alpha1.ReasonHelmRecordRemains)).To(ContainSubstring("helm uninstall"))
		Expect(w.Live.Delete(ctx, record)).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionAdopted, metav1.ConditionTrue, v2alpha1.ReasonHelmRecordRemoved)
	})

	It("of Helm keeps the Secrets that its chart generated", func(ctx context.Context) {
		i := create(ctx, small)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.AdoptHelmRelease = true
			core.Spec.OpenBao = &v2alpha1.OpenBao{
				PostgreSQL:     v2alpha1.OpenBaoPostgreSQL{Host: "db", PasswordSecretRef: v2alpha1.SecretKeyRef{Name: "db", Key: "password"}},
				ServiceAccount: v2alpha1.ServiceAccount{Name: "openbao"},
			}
		})
		content := func() (out []string) {
			var secrets corev1.SecretList
			Expect(w.Live.List(ctx, &secrets, client.InNamespace(i.namespace))).To(Succeed())
			for _, s := range secrets.Items {
				out = append(out, fmt.Sprint(s.Name, s.Labels, s.Data))
			}
			return out
		}
		i.pass(ctx)
		before := content()
		Expect(before).To(ContainElement(ContainSubstring("unseal")))
		i.restore(ctx, world.AsHelm)
		i.pass(ctx)
		Expect(content()).To(Equal(before))
	})
})
