package gitlabcore_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// This file has the fixtures for the specs of missing mounts: a StatefulSet "storage" whose volumes a spec chooses,
// and a Secret "partner" that it can mount.

// storageStatefulSetFormat is a second Gitaly, since that of the test chart mounts no Secret. It mounts the volume "a".
const storageStatefulSetFormat = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: storage, labels: {app: gitaly}}
spec:
  selector: {matchLabels: {storage: '2'}}
  template:
    metadata: {labels: {storage: '2'}}
    spec:
      containers:
        - name: gitaly
          image: 'gitaly:1'
          volumeMounts: [{name: a, mountPath: '/a'}]
      volumes: [%s]
`

// Volumes for setStorageVolumes.
const (
	emptyVolume            = "{name: a, emptyDir: {}}"
	volumeNeedingPartnerCA = "{name: a, secret: {secretName: partner, items: [{key: ca, path: ca}]}}"
	// extraVolume changes the pod template, and needs nothing.
	extraVolume = "{name: b, emptyDir: {}}"
)

// valuesMountingPartnerSecret make webservice mount the key tls.key of the Secret "partner".
const valuesMountingPartnerSecret = "global: {email: {smime: {secretName: partner}}}"

// extraResources returns values that add YAML manifests to the release.
func extraResources(manifests ...string) string {
	GinkgoHelper()
	objects := make([]string, len(manifests))
	for n, manifest := range manifests {
		objects[n] = string(toJSON(manifest))
	}
	return "extraResources: [" + strings.Join(objects, ", ") + "]"
}

// setStorageVolumes puts the StatefulSet into the values, with comma-separated volumes and with other manifests.
func (i *instance) setStorageVolumes(ctx context.Context, volumes string, extraManifests ...string) {
	objects := append([]string{fmt.Sprintf(storageStatefulSetFormat, volumes)}, extraManifests...)
	i.setValues(ctx, extraResources(objects...))
}

// storageGeneration returns the generation of the StatefulSet. It rises whenever the pods are replaced.
func (i *instance) storageGeneration(ctx context.Context) int {
	GinkgoHelper()
	set := &appsv1.StatefulSet{}
	i.mustGet(ctx, set, "storage")

	return int(set.Generation)
}

// createPartnerSecret creates the Secret "partner" with one key.
func (i *instance) createPartnerSecret(ctx context.Context, key string) {
	GinkgoHelper()
	mustCreate(ctx, &corev1.Secret{
		ObjectMeta: objectMeta(i.namespace, "partner"),
		StringData: map[string]string{key: "x"},
	})
}

// reconcileAndExpectMissingMount reconciles, expects Ready to report a missing mount, and returns the message.
func (i *instance) reconcileAndExpectMissingMount(ctx context.Context) string {
	GinkgoHelper()

	core := i.reconcile(ctx)
	return expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonMountedSecretMissing)
}

// configMapWithText returns the manifest of a ConfigMap with the key "text".
func configMapWithText(name, text string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %q}, data: {text: %q}}", name, text)
}

// configMapText returns the key "text" of a ConfigMap.
func (i *instance) configMapText(ctx context.Context, name string) string {
	GinkgoHelper()
	return i.configMapData(ctx, name)["text"]
}

// setConfigMapText changes the key "text" of a ConfigMap behind the operator's back.
func (i *instance) setConfigMapText(ctx context.Context, name, text string) {
	GinkgoHelper()
	configMap := &corev1.ConfigMap{ObjectMeta: objectMeta(i.namespace, name)}
	mustPatch(ctx, configMap, fmt.Sprintf("data: {text: %q}", text))
}

// expectOriginalStoragePods expects the StatefulSet to be unchanged since its creation.
func (i *instance) expectOriginalStoragePods(ctx context.Context) {
	GinkgoHelper()
	Expect(i.storageGeneration(ctx)).To(Equal(1), "StatefulSet storage should still have its first generation")
}

// expectStoragePodsReplacedOnce expects exactly one change of the StatefulSet since its creation.
func (i *instance) expectStoragePodsReplacedOnce(ctx context.Context) {
	GinkgoHelper()
	Expect(i.storageGeneration(ctx)).To(Equal(2), "StatefulSet storage should have its second generation")
}
