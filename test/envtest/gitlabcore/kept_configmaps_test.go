package gitlabcore_test

import (
	"context"
	"errors"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// settingsVolume makes the StatefulSet "storage" mount the ConfigMap "settings".
	settingsVolume = "{name: a, configMap: {name: settings}}"
	// volumeNeedingSecret adds the Secret "partner" to it.
	volumeNeedingSecret = "{name: a, projected: {sources: [{configMap: {name: settings}}, {secret: {name: partner}}]}}"
)

// A workload keeps its pods while its new pods would miss a Secret. The kept pods must be able to restart, so their
// ConfigMap keeps its old text ("first") and gets the new text ("second") only together with new pods.
var _ = Describe("The ConfigMaps of a workload that keeps its pods", func() {
	It("stay as they were, also after drift and a restart of the operator", func(ctx context.Context) {
		gitlab := runningFirstTextWithSecondBlocked(ctx)

		By("correcting drift to the old text")
		gitlab.setConfigMapText(ctx, "settings", "changed before the edit was seen")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		gitlab.setConfigMapText(ctx, "settings", "changed")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		By("re-creating the ConfigMap after a restart of the operator")
		gitlab.restartOperator()
		gitlab.deleteConfigMap(ctx, "settings")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		By("correcting it although it is no longer rendered")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.reconcile(ctx)
		gitlab.restartOperator()
		gitlab.setConfigMapText(ctx, "settings", "changed")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		By("applying the newest text once the Secret exists")
		gitlab.setStorageVolumes(ctx, volumeNeedingSecret, configMapWithText("settings", "third"))
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("third"))
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
	})

	It("change together with the pods while the spec is refused", func(ctx context.Context) {
		gitlab := runningFirstTextWithSecondBlocked(ctx)
		gitlab.reconcile(ctx)

		By("making the spec invalid")
		gitlab.setValues(ctx, invalidEdition)
		gitlab.restartOperator()
		gitlab.setConfigMapText(ctx, "settings", "changed")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		By("applying the last valid spec once the Secret exists")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("second"))
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)

		By("not going back to the first text when the pods are kept again")
		gitlab.restartOperator()
		gitlab.setValues(ctx, defaultEdition)
		gitlab.setStorageVolumes(ctx, "{name: a, secret: {secretName: other}}", configMapWithText("settings", "third"))
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("second"))
	})

	It("are taken from the cluster if the stored copy is lost", func(ctx context.Context) {
		gitlab := runningFirstTextWithSecondBlocked(ctx)
		gitlab.deleteSecret(ctx, lastAppliedSecret)
		gitlab.restartOperator()
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))

		gitlab.restartOperator()
		gitlab.setConfigMapText(ctx, "settings", "changed")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))
	})

	It("stay while the Secret cannot be read", func(ctx context.Context) {
		gitlab := runningFirstTextWithSecondBlocked(ctx)

		By("failing every read of the Secret")
		working := gitlab.client
		gitlab.client = world.Through(working, func(_ context.Context, call world.Call, send func() error) error {
			if call.Reads() && call.Name == "partner" {
				return errors.New("no answer")
			}
			return send()
		})
		gitlab.restartOperator()
		gitlab.fails(ctx) // One reconcile, which must end with ApplyFailed.

		By("answering again")
		gitlab.client = working
		gitlab.restartOperator()
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))
	})

	It("are not given to a new Job", func(ctx context.Context) {
		const job = `
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: 'migrate:1'
          envFrom: [{configMapRef: {name: settings}}]
`
		gitlab := runningFirstTextWithSecondBlocked(ctx)

		By("holding back a Job that reads the ConfigMap")
		gitlab.setStorageVolumes(ctx, volumeNeedingSecret, configMapWithText("settings", "second"), job)
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret partner does not exist"))
		gitlab.expectReconcileToWriteNothing(ctx)

		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		gitlab.expectAbsent(ctx, &batchv1.Job{}, "migrate")

		By("creating the Job once the Secret exists")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("second"))
		gitlab.expectPresent(ctx, &batchv1.Job{}, "migrate")
	})

	It("keep the pods of another workload only if they would change", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		// The Deployment "reader" shares the ConfigMap "settings" with the StatefulSet, and has another of its own.
		type texts struct{ shared, own string }
		applyAndGetReaderGeneration := func(volume string, text texts) (readerGeneration int) {
			gitlab.setStorageVolumes(ctx, volume,
				configMapWithText("settings", text.shared),
				configMapWithText("own", text.own),
				readerDeployment(text.shared+text.own),
			)
			gitlab.reconcile(ctx)

			reader := &appsv1.Deployment{}
			gitlab.mustGet(ctx, reader, "reader")
			return int(reader.Generation)
		}
		generation := applyAndGetReaderGeneration(settingsVolume, texts{shared: "first", own: "first"})
		Expect(generation).To(Equal(1))
		gitlab.startPods(ctx)

		By("replacing the reader's pods if only its own ConfigMap changes")
		generation = applyAndGetReaderGeneration(volumeNeedingSecret, texts{shared: "first", own: "second"})
		Expect(generation).To(Equal(2))
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "own")).To(Equal("second"))

		By("keeping them if the shared ConfigMap changes too")
		generation = applyAndGetReaderGeneration(volumeNeedingSecret, texts{shared: "third", own: "third"})
		Expect(generation).To(Equal(2))
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "own")).To(Equal("second"))
		message := expectFalse(gitlab.read(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsNotReady)
		Expect(message).To(ContainSubstring(
			"Deployment reader keeps its pods, because it shares a ConfigMap with StatefulSet storage",
		))

		By("replacing them once the Secret exists")
		gitlab.createPartnerSecret(ctx, "ca")
		generation = applyAndGetReaderGeneration(volumeNeedingSecret, texts{shared: "third", own: "third"})
		Expect(generation).To(Equal(3))
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.configMapText(ctx, "own")).To(Equal("third"))
	})
})

// readerDeployment is a Deployment that reads the ConfigMaps "settings" and "own", and has a checksum as charts do.
func readerDeployment(checksum string) string {
	return fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: reader}
spec:
  selector: {matchLabels: {app: reader}}
  template:
    metadata: {labels: {app: reader}, annotations: {checksum: %q}}
    spec:
      containers:
        - name: main
          image: 'reader:1'
          envFrom:
            - configMapRef: {name: settings}
            - configMapRef: {name: own}
`, checksum)
}

// runningFirstTextWithSecondBlocked returns an instance whose StatefulSet "storage" runs with the text "first". Its
// values already ask for the text "second", and for the missing Secret "partner".
func runningFirstTextWithSecondBlocked(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := runningInstance(ctx, "10.3.0")
	gitlab.setStorageVolumes(ctx, settingsVolume, configMapWithText("settings", "first"))
	gitlab.reconcileAndStartPods(ctx)
	Expect(gitlab.configMapText(ctx, "settings")).To(Equal("first"))
	gitlab.setStorageVolumes(ctx, volumeNeedingSecret, configMapWithText("settings", "second"))

	return gitlab
}
