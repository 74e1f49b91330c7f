//go:build bridge

package offline

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxObjectNameLength is the limit that Kubernetes sets for the name of a Secret.
const maxObjectNameLength = 253

const (
	// referenceKeyPattern matches the keys that sound sensitive but hold a name, such as "secret" and "secretName".
	referenceKeyPattern = `^(secret|key|topologyKey|.*[sS]ecretName|existing\w*Secret\w*|.*[pP]ullSecrets)$`
	// objectNamePattern matches the name of an object, a key or a label, such as "kubernetes.io/hostname".
	objectNamePattern = `^[\w./-]+$`
)

// Resource returns the imported GitLabCore as YAML. The resource is meant to be committed to Git, so values that
// look like credentials are left out. It refers to a Secret for them, which the Secret method returns.
func (imp *Import) Resource() ([]byte, error) {
	inline, credentials := imp.splitCredentials()

	var valuesFrom []v2alpha1.ValuesReference
	if imp.flux != nil {
		valuesFrom = slices.Clone(imp.flux.references)
	}
	if len(credentials.Values()) > 0 {
		secretRef := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceSecret, Name: imp.secretName()}
		valuesFrom = append(valuesFrom, secretRef)
	}

	manifest, err := yaml.Marshal(imp.newGitLabCore(inline, valuesFrom))
	if err != nil {
		return nil, fmt.Errorf("encode the GitLabCore: %w", err)
	}
	return manifest, nil
}

// Secret returns, as YAML, the Secret with the credentials that Resource leaves out.
func (imp *Import) Secret() ([]byte, error) {
	_, credentials := imp.splitCredentials()
	valuesFile, err := yaml.Marshal(credentials.Values())
	if err != nil {
		return nil, fmt.Errorf("encode the secret values: %w", err)
	}

	manifest, err := yaml.Marshal(corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{
			Name:        imp.secretName(),
			Namespace:   imp.source.Namespace,
			Annotations: map[string]string{object.AnnotationConfigSource: "true"},
		},
		Data: map[string][]byte{"values.yaml": valuesFile},
	})
	if err != nil {
		return nil, fmt.Errorf("encode the Secret: %w", err)
	}
	return manifest, nil
}

func (imp *Import) secretName() string {
	return imp.source.Name + "-imported-values"
}

// newGitLabCore builds the resource that adopts the Helm release. It is unstructured so that its YAML has only the
// fields that a person would write.
func (imp *Import) newGitLabCore(
	inline map[string]any,
	valuesFrom []v2alpha1.ValuesReference,
) *unstructured.Unstructured {
	chartSpec := map[string]any{"values": inline}
	if len(valuesFrom) > 0 {
		chartSpec["valuesFrom"] = valuesFrom
	}

	spec := map[string]any{
		"adoptHelmRelease": true,
		"version":          map[string]any{"type": "Static", "version": imp.source.ChartVersion},
		"chart":            chartSpec,
	}

	core := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	core.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	core.SetName(imp.source.Name)
	core.SetNamespace(imp.source.Namespace)
	return core
}

// splitCredentials separates the values that belong in a Secret from the values that can stay in the resource.
// A list with a credential moves as a whole, because Helm does not merge lists.
func (imp *Import) splitCredentials() (inline map[string]any, credentials values.Effective) {
	public := values.NewBuilder(values.FreeForm)
	secret := values.NewBuilder(values.FreeForm)

	for _, leaf := range values.Merge(plainLayer(imp.values)).Leaves() {
		if imp.belongsInSecret(leaf) {
			secret.Set("", leaf.Value, leaf.Path...)
		} else {
			public.Set("", leaf.Value, leaf.Path...)
		}
	}

	return values.Merge(public.Layer()).Values(), values.Merge(secret.Layer())
}

// belongsInSecret reports whether a value was read from a Secret, or looks like a credential.
func (imp *Import) belongsInSecret(leaf values.Leaf) bool {
	if imp.flux != nil && slices.ContainsFunc(imp.flux.secretPaths, leaf.Path.Within) {
		return true
	}
	if len(leaf.Path) == 0 {
		return false
	}

	key := leaf.Path[len(leaf.Path)-1]
	return hasCredential(key, leaf.Value)
}

// hasCredential guesses whether the value of a key contains a credential. For example, "password: hunter2" does,
// but "secretName: gitlab-tls" only names a Secret.
func hasCredential(key string, value any) bool {
	switch typed := value.(type) {
	case []any:
		return slices.ContainsFunc(typed, func(item any) bool { return hasCredential(key, item) })
	case map[string]any:
		return hasCredentialField(typed)
	case string:
		if strings.Contains(typed, "PRIVATE KEY-----") {
			return true
		}
	}

	isMaskedInMessages := values.Concealed(values.Path{key}, value) != value
	return isMaskedInMessages && !isReference(key, value)
}

func hasCredentialField(fields map[string]any) bool {
	name, hasName := fields["name"].(string)

	for key, value := range fields {
		// In an environment variable such as {name: DB_PASSWORD, value: hunter2}, the name describes the value.
		if hasName && key == "value" {
			key = name
		}
		if hasCredential(key, value) {
			return true
		}
	}
	return false
}

// isReference reports whether a key expects a name, and its value looks like one.
func isReference(key string, value any) bool {
	name, _ := value.(string)
	return regexp.MustCompile(referenceKeyPattern).MatchString(key) && isObjectName(name)
}

func isObjectName(text string) bool {
	return len(text) <= maxObjectNameLength && regexp.MustCompile(objectNamePattern).MatchString(text)
}
