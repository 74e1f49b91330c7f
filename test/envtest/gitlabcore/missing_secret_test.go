package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// The operator does not replace running pods by pods that cannot start. The workload is mostly a StatefulSet "storage"
// from the values, a second Gitaly whose container mounts only the volume "a". The missing key is "ca" of the Secret
// "partner".
var _ = Describe("A workload whose new pods need a missing Secret", func() {
	It("keeps its pods and their ConfigMap until the Secret has the key", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setStorageVolumes(ctx, "{name: a, configMap: {name: earlier}}",
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: earlier}}")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("mounting the missing Secret, in an edit that still reaches webservice")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		Expect(gitlab.webserviceEnv(ctx)).To(ContainElement(HaveField("Name", "NEW")))
		gitlab.expectPresent(ctx, &corev1.ConfigMap{}, "earlier")

		By("reporting the Secret after a restart of the operator")
		gitlab.restartOperator()
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret partner does not exist"))
		Expect(gitlab.read(ctx).Status).To(HaveField("Serving", true))
		gitlab.expectReconcileToWriteNothing(ctx)

		By("creating the Secret with the wrong key")
		gitlab.createPartnerSecret(ctx, "other")
		message = gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret partner has no key ca"))
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("adding the right key")
		gitlab.patchSecret(ctx, "partner", "stringData: {ca: x}")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
		gitlab.expectAbsent(ctx, &corev1.ConfigMap{}, "earlier")
		core := gitlab.reconcile(ctx)
		expectReady(core)
	})

	It("keeps its pods after a key is removed, until an edit stops using the Secret", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		gitlab.reconcile(ctx) // The operator sees the pods run with the key.

		By("removing the key")
		gitlab.patchSecret(ctx, "partner", "data: {ca: null}")
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret partner has no key ca"))
		gitlab.restartOperator()
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsReady)

		By("keeping the pods when their template changes")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA+", "+extraVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("keeping them while an invalid edit is refused, and drift is corrected from the last apply")
		gitlab.setValues(ctx, invalidEdition)
		gitlab.restartOperator()
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("dropping the mount")
		gitlab.setValues(ctx, defaultEdition)
		gitlab.setStorageVolumes(ctx, emptyVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
		core = gitlab.reconcile(ctx)
		expectReady(core)
	})

	It("keeps a pod that is not ready at the moment", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createPartnerSecret(ctx, "ca")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		gitlab.reconcile(ctx) // The operator sees the pods run with the key.

		By("changing the template while the key is missing and the pod is down")
		gitlab.patchSecret(ctx, "partner", "data: {ca: null}")
		gitlab.makePodsUnavailable(ctx, "gitaly")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA+", "+extraVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("restoring the key")
		gitlab.patchSecret(ctx, "partner", "stringData: {ca: x}")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
	})

	It("stays paused in an upgrade, which goes on when the key is back", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeTrue(), "webservice should be paused")

		By("removing the password of Redis")
		gitlab.patchSecret(ctx, "redis", "data: {password: null}")
		const chancesToGoOn = 5
		for range chancesToGoOn {
			gitlab.finishJobsAndRollouts(ctx)
			core := gitlab.reconcile(ctx)
			Expect(core.Status.Upgrade.Step).NotTo(Equal(v2alpha1.UpgradeMigrations))
		}
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeTrue(), "webservice should be paused")
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret redis has no key password"))

		By("restoring the password")
		gitlab.patchSecret(ctx, "redis", "stringData: {password: first}")
		core := gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
	})

	It("is applied if it is new, or if its pods can start all the same", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		steps := []struct {
			name, volumes  string
			extraManifests []string
		}{
			{name: "an installation", volumes: volumeNeedingPartnerCA},
			{name: "an optional mount", volumes: "{name: a, secret: {secretName: optional, optional: true}}"},
			{name: "an unused volume", volumes: emptyVolume + ", {name: b, secret: {secretName: unused}}"},
			{
				// The driver creates the Secret only when a pod starts.
				name: "a CSI driver",
				volumes: "{name: a, secret: {secretName: synced}}, " +
					"{name: b, csi: {driver: secrets-store.csi.k8s.io, " +
					"volumeAttributes: {secretProviderClass: vault}}}",
			},
			{
				name:    "a rendered Secret",
				volumes: volumeNeedingPartnerCA,
				extraManifests: []string{
					"{apiVersion: v1, kind: Secret, metadata: {name: partner}, stringData: {ca: x}}",
				},
			},
		}
		for n, step := range steps {
			gitlab.setStorageVolumes(ctx, step.volumes, step.extraManifests...)
			gitlab.reconcileAndStartPods(ctx)
			Expect(gitlab.storageGeneration(ctx)).To(Equal(n+1), "%s should give the StatefulSet new pods", step.name)
		}
	})

	It("keeps an upgrade from migrating", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setStorageVolumes(ctx, emptyVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("mounting the missing Secret together with an upgrade")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.setStorageVolumes(ctx, volumeNeedingPartnerCA)
		const chancesToBegin = 3
		for range chancesToBegin {
			gitlab.reconcileAndStartPods(ctx)
			gitlab.expectOriginalStoragePods(ctx)
		}
		Expect(gitlab.allJobs(ctx)).NotTo(ContainElement(HaveField("Labels", HaveKey(upgrade.LabelStep))))
		ready := apimeta.FindStatusCondition(gitlab.read(ctx).Status.Conditions, v2alpha1.ConditionReady)
		Expect(ready).To(HaveField("Message", ContainSubstring("Secret partner")))

		By("creating the Secret")
		gitlab.createPartnerSecret(ctx, "ca")
		core := gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
	})

	It("is restarted for another Secret only when the key is back", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		gitlab.createHourOldWebservicePod(ctx)
		gitlab.reconcile(ctx)
		generation := gitlab.webservice(ctx).Generation

		By("changing the password of PostgreSQL while that of Redis is missing")
		gitlab.patchSecret(ctx, "redis", "data: {password: null}")
		gitlab.patchSecret(ctx, "postgresql", "stringData: {password: second}")
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("Secret redis has no key password"))
		core := gitlab.reconcile(ctx)
		message = expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonSecretChanged)
		Expect(message).To(ContainSubstring("do not restart deployment/" + webservice))
		Expect(message).NotTo(ContainSubstring("kubectl"))
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation))

		By("restoring the password of Redis")
		gitlab.patchSecret(ctx, "redis", "stringData: {password: first}")
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation + 1))
	})
})
