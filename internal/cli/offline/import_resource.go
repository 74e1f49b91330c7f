//go:build bridge

package offline

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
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
		APIVersion: "v1", Kind: "Secret",
		Name:        imp.secretName(),
		Namespace:   imp.source.Namespace,
		Annotations: map[string]string{object.AnnotationConfigSource: "true"},
		Data:        map[string][]byte{"values.yaml": valuesFile},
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
	chartSpec := map[string]any{"values": withoutFieldValues(inline, imp.specFields)}
	if len(valuesFrom) > 0 {
		chartSpec["valuesFrom"] = valuesFrom
	}

	spec := map[string]any{
		"adoptHelmRelease": true,
		"version":          map[string]any{"type": "Static", "version": imp.source.ChartVersion},
		"chart":            chartSpec,
	}
	for _, field := range imp.specFields {
		spec[field.name] = field.value
	}

	core := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	core.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	core.SetName(imp.source.Name)
	core.SetNamespace(imp.source.Namespace)
	return core
}
