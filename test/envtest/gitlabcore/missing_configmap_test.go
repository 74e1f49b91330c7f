package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The operator does not replace running pods by pods that cannot start. The workload is a StatefulSet "storage" from
// the values, whose container mounts only the volume "a".
var _ = Describe("A workload whose new pods need a missing ConfigMap", func() {
	It("keeps its pods until the ConfigMap has the key", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setStorageVolumes(ctx, emptyVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)

		By("mounting a ConfigMap that does not exist")
		const volume = "{name: a, configMap: {name: company-ca, items: [{key: text, path: ca}]}}"
		gitlab.setStorageVolumes(ctx, volume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectOriginalStoragePods(ctx)
		message := gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("ConfigMap company-ca does not exist"))
		isAwaited := gitlab.reconciler.Engine.Memory.AwaitsConfigMap(gitlab.read(ctx).UID, "company-ca")
		Expect(isAwaited).To(BeTrue(), "the operator should watch for the ConfigMap")
		gitlab.expectReconcileToWriteNothing(ctx)

		By("creating it without the key")
		mustCreate(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, "company-ca")})
		message = gitlab.reconcileAndExpectMissingMount(ctx)
		Expect(message).To(HavePrefix("ConfigMap company-ca has no key text"))

		By("adding the key")
		gitlab.setConfigMapText(ctx, "company-ca", "x")
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
		core := gitlab.reconcile(ctx)
		expectReady(core)

		By("keeping the pods again after the ConfigMap is deleted")
		gitlab.deleteConfigMap(ctx, "company-ca")
		gitlab.setStorageVolumes(ctx, volume+", "+extraVolume)
		gitlab.reconcileAndStartPods(ctx)
		gitlab.expectStoragePodsReplacedOnce(ctx)
	})

	It("is applied if it is new, or if its pods can start all the same", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		steps := []struct {
			name, volumes  string
			extraManifests []string
		}{
			{name: "an installation", volumes: settingsVolume},
			{name: "an optional mount", volumes: "{name: a, configMap: {name: optional, optional: true}}"},
			{name: "an unused volume", volumes: emptyVolume + ", {name: b, configMap: {name: unused}}"},
			{
				name:           "a rendered ConfigMap",
				volumes:        settingsVolume,
				extraManifests: []string{configMapWithText("settings", "x")},
			},
		}
		for n, step := range steps {
			gitlab.setStorageVolumes(ctx, step.volumes, step.extraManifests...)
			gitlab.reconcileAndStartPods(ctx)
			Expect(gitlab.storageGeneration(ctx)).To(Equal(n+1), "%s should give the StatefulSet new pods", step.name)
		}
	})

	It("is not restarted for a changed Secret", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustCreate(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, "company-ca")})
		gitlab.setValues(ctx, "global: {certificates: {customCAs: [{configMap: company-ca}]}}")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		gitlab.reconcileAndStartPods(ctx)
		gitlab.createHourOldWebservicePod(ctx)
		gitlab.reconcile(ctx)
		generation := gitlab.webservice(ctx).Generation

		By("changing a password while the mounted ConfigMap is deleted")
		gitlab.deleteConfigMap(ctx, "company-ca")
		gitlab.patchSecret(ctx, "postgresql", "stringData: {password: second}")
		core := gitlab.reconcile(ctx)
		message := expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonSecretChanged)
		Expect(message).To(ContainSubstring("do not restart deployment/" + webservice))
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation))
	})
})
