package gitlabcore_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

// reconcilesUntilCached is enough reconciles for the last one to render nothing. It must mask the same names.
const reconcilesUntilCached = 3

// The status names the root cause of a failure, but reveals nothing that came from a Secret of valuesFrom.
var _ = Describe("The message of a failure", func() {
	It("names a failed migrations Job, and not the workloads that wait for it", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)

		By("creating the Job so that its failed pods stay")
		var jobs batchv1.JobList
		gitlab.mustList(ctx, &jobs, client.MatchingLabels{"app": "migrations"})
		Expect(jobs.Items).To(HaveLen(1))
		job := jobs.Items[0]
		Expect(job.Spec.Template.Spec.RestartPolicy).To(Equal(corev1.RestartPolicyNever))
		Expect(job.Spec.ActiveDeadlineSeconds).To(BeNil(), "Kubernetes deletes the pod of a Job at its deadline")

		By("failing the Job")
		gitlab.failJob(ctx, job.Name)
		gitlab.restartOperator()
		core := gitlab.reconcile(ctx)
		message := expectTrue(core, v2alpha1.ConditionStalled, v2alpha1.ReasonJobFailed)
		Expect(message).To(HavePrefix("Job " + job.Name))
		gitlab.expectEvents(v2alpha1.EventJobFailed, ConsistOf(ContainSubstring("kubectl delete job")))
		Expect(core).To(expect.ObeyStatusLaws())
	})

	const licenseValues = "{global: {gitlab: {license: {secret: acme-entitlement, key: license}}}}"
	type licenseCase struct{ chartSpec, wantPrefix string }

	DescribeTable("names a deleted Secret alike with and without a render", func(ctx context.Context, tt licenseCase) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		source := newValuesSecret(gitlab.namespace, licenseValues)
		license := &corev1.Secret{
			ObjectMeta: objectMeta(gitlab.namespace, "acme-entitlement"),
			StringData: map[string]string{"license": "text"},
		}
		Expect(gitlab.client.Create(ctx, source)).To(Succeed())
		Expect(gitlab.client.Create(ctx, license)).To(Succeed())

		gitlab.patch(ctx, gitlab.core(ctx), "spec: {chart: "+tt.chartSpec+"}")
		gitlab.reconcileUntilIdle(ctx)

		gitlab.remove(ctx, license)
		gitlab.startOperator() // Only its first reconcile renders.
		for range reconcilesUntilCached {
			gitlab.reconcileOnce(ctx)
			message := gitlab.expectNotReady(ctx, v2alpha1.ReasonMountedSecretMissing)
			Expect(message).To(HavePrefix(tt.wantPrefix))
		}
	},
		Entry("in full if the name is in the spec", licenseCase{
			chartSpec:  "{values: " + licenseValues + "}",
			wantPrefix: "Secret acme-entitlement ",
		}),
		Entry("masked if the name is in another Secret", licenseCase{
			chartSpec:  "{valuesFrom: [{kind: ConfigMap, name: values}, {kind: Secret, name: more}]}",
			wantPrefix: "Secret [masked] ",
		}),
	)

	It("masks a missing key whose name comes from another Secret", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.setStorageVolumes(ctx, emptyVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("mounting a key that the Secret does not have")
		const key = "Zk81hQp0vLx93"
		const volume = "{name: a, secret: {secretName: partner, items: [{key: " + key + ", path: ca}]}}"
		gitlab.declareStorageInSecret(ctx, volume)

		By("keeping the pods, without revealing the key")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		for range reconcilesUntilCached {
			message := gitlab.reconcileAndExpectMissingMount(ctx)
			Expect(message).To(ContainSubstring("has no key [masked]"))
			Expect(fmt.Sprint(gitlab.read(ctx).Status.Conditions)).NotTo(ContainSubstring(key))
		}
	})

	It("masks a name from another Secret in the kubelet's message", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.declareStorageInSecret(ctx, volumeNeedingPartnerCA)
		gitlab.reconcile(ctx)

		By("letting the kubelet name the Secret in an event of the pod")
		pod := &corev1.Pod{
			Namespace: gitlab.namespace,
			Name:      "storage-0",
			Labels:    map[string]string{"storage": "2"},
			Spec: corev1.PodSpec{
				NodeName:   "node",
				Containers: []corev1.Container{{Name: "gitaly", Image: "gitaly:1"}},
			},
		}
		mustCreate(ctx, pod)
		gitlab.createEventOneSecondLater(ctx, pod, corev1.EventTypeWarning, "FailedMount", `secret "partner" not found`)

		for range reconcilesUntilCached {
			core := gitlab.reconcile(ctx)
			message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonWorkloadsNotReady)
			Expect(message).To(HavePrefix(`FailedMount: secret "[masked]" not found`))
		}
	})

	It("names a missing Secret while an upgrade waits for it", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		gitlab.reconcile(ctx) // The operator sees the pods run with the key.

		By("removing the mounted key, and asking for an upgrade with new values")
		gitlab.patchSecret(ctx, "partner", "data: {ca: null}")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		for range 2 { // The message must last.
			message := gitlab.reconcileAndExpectMissingMount(ctx)
			Expect(message).To(HavePrefix("Secret partner has no key ca"))
		}
	})
})

// declareStorageInSecret moves the StatefulSet "storage" into a Secret of valuesFrom.
func (i *instance) declareStorageInSecret(ctx context.Context, volume string) {
	GinkgoHelper()
	mustCreate(ctx, newValuesSecret(i.namespace, extraResources(fmt.Sprintf(storageStatefulSetFormat, volume))))

	const patch = `
spec:
  chart:
    values: {extraResources: null}
    valuesFrom: [{kind: Secret, name: more}]
`
	mustPatch(ctx, i.read(ctx), patch)
}

// newValuesSecret returns the Secret "more", which valuesFrom may read.
func newValuesSecret(namespace, values string) *corev1.Secret {
	return &corev1.Secret{
		Namespace:   namespace,
		Name:        "more",
		Annotations: map[string]string{object.AnnotationConfigSource: "true"},
		StringData:  map[string]string{"values.yaml": values},
	}
}
