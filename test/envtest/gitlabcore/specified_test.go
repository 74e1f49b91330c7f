package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// hooked takes an instance through its passes until they end in applied workloads, and returns the Jobs that ran as hooks.
func (i *instance) hooked(ctx context.Context) []types.UID {
	GinkgoHelper()
	var ran []types.UID
	for range 8 {
		core := i.pass(ctx)
		job := &batchv1.Job{}
		err := w.Live.Get(ctx, client.ObjectKey{Namespace: i.namespace, Name: secretsJob}, job)
		switch {
		case apierrors.IsNotFound(err):
		case job.DeletionTimestamp != nil:
			i.collected(ctx, secretsJob)
			continue
		case len(job.Status.Conditions) == 0:
			ran = append(ran, job.UID)
			i.ends(ctx, secretsJob, batchv1.JobComplete)
			continue
		}
		if core.Status.HooksVersion == core.Status.TargetVersion && core.Status.HooksGeneration == core.Generation {
			return ran
		}
	}
	Fail("the hooks do not end")
	return nil
}

var _ = Describe("A GitLabCore that ran", func() {
	It("runs its hooks again for another generation and for another chart version, and for no other pass", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := withHooks(namespace)
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: &v2alpha1.VersionReference{
				Kind: v2alpha1.VersionReferenceConfigMap, Name: "versions", Key: "chart",
			}}
			return core
		})
		versions := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "versions"}, Data: map[string]string{"chart": "10.4.0"}}
		Expect(w.Live.Create(ctx, versions)).To(Succeed())
		i.serverSecrets(ctx)
		Expect(i.hooked(ctx)).To(HaveLen(1))
		i.restart()
		Expect(i.hooked(ctx)).To(BeEmpty(), "nor does the full pass of a new manager")

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Hostname = "git.example.org" })
		Expect(i.hooked(ctx)).To(HaveLen(1), "the generation is another one")

		generation := i.read(ctx).Generation
		versions.Data["chart"] = "10.4.1"
		Expect(w.Live.Update(ctx, versions)).To(Succeed())
		Expect(i.hooked(ctx)).To(HaveLen(1), "the version is another one")
		Expect(i.read(ctx).Generation).To(Equal(generation))
	})

	It("is available once every Deployment and every StatefulSet is rolled out, whichever is the last", func(ctx context.Context) {
		i := create(ctx, small)
		i.pass(ctx)
		all := inventory(ctx, i.namespace, []string{"apps/v1/Deployment", "apps/v1/StatefulSet"})
		Expect(len(all)).To(BeNumerically(">", 2))
		i.rolledOut(ctx)
		says(i.pass(ctx), v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)
		for _, kind := range []string{"Deployment", "StatefulSet"} {
			name := i.stops(ctx, kind)
			Expect(says(i.pass(ctx), v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)).To(ContainSubstring(name))
			i.rolledOut(ctx)
			says(i.pass(ctx), v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)
		}
	})

	It("fails over a value that the schema of its chart refuses, and applies nothing of it", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := small(namespace)
			core.Spec.Chart.Values.Raw = []byte(`{"global":{"hosts":{"https":"yes"}}}`)
			return core
		})
		core := i.pass(ctx)
		Expect(says(core, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonRenderFailed)).To(
			ContainSubstring("spec.chart.values.global.hosts.https: must be a boolean"))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseFailed))
		Expect(inventory(ctx, i.namespace, []string{"apps/v1/Deployment"})).To(BeEmpty())
	})
})

// stops plays a workload of a kind that is no longer rolled out, and returns its name.
func (i *instance) stops(ctx context.Context, kind string) string {
	GinkgoHelper()
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion("apps/v1")
	list.SetKind(kind + "List")
	Expect(w.Live.List(ctx, list, client.InNamespace(i.namespace))).To(Succeed())
	Expect(list.Items).NotTo(BeEmpty())
	one := &list.Items[0]
	for _, field := range []string{"readyReplicas", "availableReplicas", "updatedReplicas"} {
		Expect(unstructured.SetNestedField(one.Object, int64(0), "status", field)).To(Succeed())
	}
	unstructured.RemoveNestedField(one.Object, "status", "conditions")
	Expect(w.Live.Status().Update(ctx, one)).To(Succeed())
	return one.GetName()
}
