package gitlabcore_test

import (
	"context"
	"encoding/json"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file has the helpers that read and write objects on the API server. Each fails the spec on an error.

// objectMeta names an object.
func objectMeta(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name}
}

// toJSON converts YAML, and keeps the nulls with which a patch removes a field.
func toJSON(text string) []byte {
	GinkgoHelper()
	converted, err := yaml.YAMLToJSON([]byte(text))
	Expect(err).NotTo(HaveOccurred(), "parsing %s", text)
	return converted
}

// parseObject returns the object of a YAML manifest.
func parseObject(manifest string) *unstructured.Unstructured {
	GinkgoHelper()
	obj := &unstructured.Unstructured{}
	Expect(obj.UnmarshalJSON(toJSON(manifest))).To(Succeed())
	return obj
}

// mergePatch returns a merge patch that is written in YAML.
func mergePatch(text string) client.Patch {
	GinkgoHelper()
	return client.RawPatch(types.MergePatchType, toJSON(text))
}

// mustCreate stores a new object.
func mustCreate(ctx context.Context, obj client.Object, options ...client.CreateOption) {
	GinkgoHelper()
	Expect(w.Live.Create(ctx, obj, options...)).To(Succeed())
}

// mustUpdate stores a changed object.
func mustUpdate(ctx context.Context, obj client.Object) {
	GinkgoHelper()
	Expect(w.Live.Update(ctx, obj)).To(Succeed())
}

// mustUpdateStatus stores a changed status.
func mustUpdateStatus(ctx context.Context, obj client.Object) {
	GinkgoHelper()
	Expect(w.Live.Status().Update(ctx, obj)).To(Succeed())
}

// mustPatch merges YAML into an object.
func mustPatch(ctx context.Context, obj client.Object, patch string, options ...client.PatchOption) {
	GinkgoHelper()
	Expect(w.Live.Patch(ctx, obj, mergePatch(patch), options...)).To(Succeed())
}

// mustDelete deletes an object that exists.
func mustDelete(ctx context.Context, obj client.Object, options ...client.DeleteOption) {
	GinkgoHelper()
	Expect(w.Live.Delete(ctx, obj, options...)).To(Succeed())
}

// mustGet reads an object of the namespace that exists and is not being deleted.
func (i *instance) mustGet(ctx context.Context, into client.Object, name string) {
	GinkgoHelper()
	Expect(i.exists(ctx, into, name)).To(BeTrue(), "%T %s should exist", into, name)
}

// mustList lists objects of the namespace.
func (i *instance) mustList(ctx context.Context, into client.ObjectList, options ...client.ListOption) {
	GinkgoHelper()
	options = append(options, client.InNamespace(i.namespace))
	Expect(w.Live.List(ctx, into, options...)).To(Succeed())
}

// deleteService deletes a Service of the namespace.
func (i *instance) deleteService(ctx context.Context, name string) {
	GinkgoHelper()
	mustDelete(ctx, &corev1.Service{ObjectMeta: objectMeta(i.namespace, name)})
}

// newConfigMap returns a ConfigMap whose labels let it serve in valuesFrom or as the version record.
func (i *instance) newConfigMap(name string, data map[string]string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: i.namespace,
		Name:      name,
		Labels:    map[string]string{object.LabelConfigSource: "true", "operator.gitlab.com/record-of": "instance"},
		Data:      data,
	}
}

// newRailsSecret returns a Secret with a secrets.yml that has no keys yet.
func (i *instance) newRailsSecret(name string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: objectMeta(i.namespace, name),
		StringData: map[string]string{"secrets.yml": "production: {}"},
	}
}

// deleteConfigMap deletes a ConfigMap of the namespace.
func (i *instance) deleteConfigMap(ctx context.Context, name string) {
	GinkgoHelper()
	mustDelete(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(i.namespace, name)})
}

// deleteSecret deletes a Secret of the namespace.
func (i *instance) deleteSecret(ctx context.Context, name string) {
	GinkgoHelper()
	mustDelete(ctx, &corev1.Secret{ObjectMeta: objectMeta(i.namespace, name)})
}

// mergeYAML returns YAML texts as one tree, in JSON.
func mergeYAML(texts ...string) []byte {
	GinkgoHelper()
	var layers []values.Layer
	for _, text := range texts {
		var tree map[string]any
		Expect(yaml.Unmarshal([]byte(text), &tree)).To(Succeed())
		layers = append(layers, values.Tree(values.FreeForm, "values", tree))
	}

	raw, err := json.Marshal(values.Merge(layers...).Values())
	Expect(err).NotTo(HaveOccurred())
	return raw
}

// configMapData returns the data of a ConfigMap, which is what a restarted pod would read.
func (i *instance) configMapData(ctx context.Context, name string) map[string]string {
	GinkgoHelper()
	configMap := &corev1.ConfigMap{}
	i.mustGet(ctx, configMap, name)
	return configMap.Data
}

// serverSecrets creates the Secrets that the spec names, which an upgrade waits for.
func (i *instance) serverSecrets(ctx context.Context) {
	GinkgoHelper()
	for _, name := range []string{"postgresql", "redis", "storage"} {
		secret := &corev1.Secret{
			ObjectMeta: objectMeta(i.namespace, name),
			Data:       map[string][]byte{"password": []byte("first")},
		}
		Expect(client.IgnoreAlreadyExists(w.Live.Create(ctx, secret))).To(Succeed())
	}
}

// patchSecret merges YAML into a Secret of the namespace.
func (i *instance) patchSecret(ctx context.Context, name, patch string) {
	GinkgoHelper()
	secret := &corev1.Secret{ObjectMeta: objectMeta(i.namespace, name)}
	mustPatch(ctx, secret, patch)
}

// createServerSecrets creates the Secrets "postgresql", "redis" and "storage", each with the password "first".
func (i *instance) createServerSecrets(ctx context.Context) {
	GinkgoHelper()
	i.serverSecrets(ctx)
}
