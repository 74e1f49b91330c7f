package gitlabcore_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

// declareStorageInSecret moves the second Gitaly into a Secret of valuesFrom.
func (i *instance) declareStorageInSecret(ctx context.Context, volume string) {
	GinkgoHelper()
	Expect(w.Live.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: i.namespace, Name: "more", Annotations: map[string]string{object.AnnotationConfigSource: "true"},
		},
		StringData: map[string]string{"values.yaml": `{"extraResources":[` + fmt.Sprintf(storageFormat, volume) + `]}`},
	})).To(Succeed())
	const patch = `{"spec":{"chart":{"values":{"extraResources":null},"valuesFrom":[{"kind":"Secret","name":"more"}]}}}`
	Expect(w.Live.Patch(ctx, i.read(ctx), client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
}

var _ = Describe("The cause of a failure", func() {
	It("is the first migrations Job, which keeps its pods, and not the workloads that wait for it", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)

		var jobs batchv1.JobList
		Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace), client.MatchingLabels{"app": "migrations"})).To(Succeed())
		Expect(jobs.Items).To(HaveLen(1))
		job := jobs.Items[0]
		Expect(job.Spec.Template.Spec.RestartPolicy).To(Equal(corev1.RestartPolicyNever))
		Expect(job.Spec.ActiveDeadlineSeconds).To(BeNil(), "Kubernetes deletes the pod of a Job at its deadline")

		i.ends(ctx, job.Name, batchv1.JobFailed)
		i.restart()
		core := i.pass(ctx)
		Expect(says(core, v2alpha1.ConditionStalled, metav1.ConditionTrue, v2alpha1.ReasonJobFailed)).To(HavePrefix("Job " + job.Name))
		Expect(i.told(v2alpha1.EventJobFailed)).To(ConsistOf(ContainSubstring("kubectl delete job")))
		Expect(core).To(expect.ObeyStatusLaws())
	})

	const licenseValues = `{"global":{"gitlab":{"license":{"secret":"acme-entitlement","key":"license"}}}}`
	DescribeTable("names a deleted Secret in the same way with and without a render", func(ctx context.Context, chart, want string) {
		h := newHistory(ctx, nil, "10.4.0", false)
		source := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: h.namespace, Name: "more", Annotations: map[string]string{object.AnnotationConfigSource: "true"},
			},
			StringData: map[string]string{"values.yaml": licenseValues},
		}
		license := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "acme-entitlement"},
			StringData: map[string]string{"license": "text"},
		}
		Expect(h.client.Create(ctx, source)).To(Succeed())
		Expect(h.client.Create(ctx, license)).To(Succeed())
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":`+chart+`}}`)
		h.run(ctx, untilRest)

		h.remove(ctx, license)
		h.startOperator() // Only its first reconcile renders.
		for range 3 {
			h.round(ctx)
			Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonMountedSecretMissing)).To(HavePrefix(want))
		}
	},
		Entry("a name from the spec", `{"values":`+licenseValues+`}`, "Secret acme-entitlement "),
		Entry("a name from another Secret",
			`{"valuesFrom":[{"kind":"ConfigMap","name":"values"},{"kind":"Secret","name":"more"}]}`, "Secret [masked] "),
	)

	It("masks a missing key whose name comes from another Secret", func(ctx context.Context) {
		i := old(ctx)
		i.createPartnerSecret(ctx, "ca")
		i.declareStorage(ctx, emptyVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))

		const key = "Zk81hQp0vLx93"
		i.declareStorageInSecret(ctx, strings.Replace(partnerVolume, `"key":"ca"`, `"key":"`+key+`"`, 1))

		Expect(i.storageGeneration(ctx)).To(Equal(1))
		for range 3 { // The last reconcile renders nothing.
			Expect(i.missedMount(ctx)).To(ContainSubstring("has no key [masked]"))
			Expect(fmt.Sprint(i.read(ctx).Status.Conditions)).NotTo(ContainSubstring(key))
		}
	})

	It("masks a name from another Secret in the kubelet's message", func(ctx context.Context) {
		i := old(ctx)
		i.declareStorageInSecret(ctx, partnerVolume)
		i.pass(ctx)

		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "storage-0", Labels: map[string]string{"storage": "2"}},
			Spec:       corev1.PodSpec{NodeName: "node", Containers: []corev1.Container{{Name: "gitaly", Image: "gitaly:1"}}},
		}
		Expect(w.Live.Create(ctx, pod)).To(Succeed())
		i.event(ctx, pod, corev1.EventTypeWarning, "FailedMount", `secret "partner" not found`)

		for range 3 {
			message := says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)
			Expect(message).To(HavePrefix(`FailedMount: secret "[masked]" not found`))
		}
	})

	It("names a missing Secret while an upgrade waits for it", func(ctx context.Context) {
		i := old(ctx)
		i.createPartnerSecret(ctx, "ca")
		i.declareStorage(ctx, partnerVolume)
		Expect(i.storageGeneration(ctx)).To(Equal(1))
		i.pass(ctx)

		i.patchSecret(ctx, "partner", `{"data":{"ca":null}}`)
		i.asks(ctx, "10.4.1")
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		for range 2 {
			Expect(i.missedMount(ctx)).To(HavePrefix("Secret partner has no key ca"))
		}
	})
})
