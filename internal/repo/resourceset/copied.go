package resourceset

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationCopyFrom makes Flux Operator fill a ConfigMap or Secret with the data of another object in the cluster.
const annotationCopyFrom = "fluxcd.controlplane.io/copyFrom"

// markCopiedData replaces the data of a copied ConfigMap or Secret with placeholders, so that no check reports a key
// as missing. Other objects are left unchanged.
func markCopiedData(object *unstructured.Unstructured) {
	kind := deploy.KindOf(object)
	holdsData := kind == "Secret" || kind == "ConfigMap"
	if !holdsData || deploy.Annotation(object, annotationCopyFrom) == "" {
		return
	}

	// The unknown key stands for any keys. The API server accepted the original, so that also has the keys of its type.
	data := map[string]any{values.UnknownText: values.UnknownText}
	secretType := corev1.SecretType(values.StringAt(object.Object, "type"))
	for _, key := range requiredKeysByType()[secretType] {
		data[key] = values.UnknownText
	}

	if kind == "ConfigMap" {
		object.Object["data"] = data
		return
	}
	delete(object.Object, "data")
	object.Object["stringData"] = data
}

// requiredKeysByType lists keys that make a Secret of each type valid.
func requiredKeysByType() map[corev1.SecretType][]string {
	return map[corev1.SecretType][]string{
		corev1.SecretTypeDockercfg:        {corev1.DockerConfigKey},
		corev1.SecretTypeDockerConfigJson: {corev1.DockerConfigJsonKey},
		corev1.SecretTypeBasicAuth:        {corev1.BasicAuthPasswordKey},
		corev1.SecretTypeSSHAuth:          {corev1.SSHAuthPrivateKey},
		corev1.SecretTypeTLS:              {corev1.TLSCertKey, corev1.TLSPrivateKeyKey},
	}
}
