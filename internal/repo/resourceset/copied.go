package resourceset

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationCopyFrom makes the operator fill a ConfigMap or Secret from another one before it applies it.
const annotationCopyFrom = "fluxcd.controlplane.io/copyFrom"

// markCopiedData gives a copy a key that stands for all of its data, which only the cluster knows.
func markCopiedData(u *unstructured.Unstructured) {
	kind := deploy.KindOf(u)
	if (kind != "Secret" && kind != "ConfigMap") || deploy.Annotation(u, annotationCopyFrom) == "" {
		return
	}

	field := "data"
	if kind == "Secret" {
		field = "stringData"
	}

	delete(u.Object, "data")
	data := map[string]any{values.UnknownText: values.UnknownText}
	for _, key := range requiredKeys()[corev1.SecretType(values.StringAt(u.Object, "type"))] {
		data[key] = values.UnknownText
	}

	u.Object[field] = data
}

// requiredKeys returns those that the original has, since the API server accepted it with its type.
func requiredKeys() map[corev1.SecretType][]string {
	return map[corev1.SecretType][]string{
		corev1.SecretTypeDockercfg:        {corev1.DockerConfigKey},
		corev1.SecretTypeDockerConfigJson: {corev1.DockerConfigJsonKey},
		corev1.SecretTypeBasicAuth:        {corev1.BasicAuthPasswordKey},
		corev1.SecretTypeSSHAuth:          {corev1.SSHAuthPrivateKey},
		corev1.SecretTypeTLS:              {corev1.TLSCertKey, corev1.TLSPrivateKeyKey},
	}
}
