package flux

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// TargetNamespace returns the namespace that a Kustomization moves all its objects to. It is empty
// for any other resource.
func TargetNamespace(resource *unstructured.Unstructured) string {
	if deploy.KindOf(resource) != KindKustomization {
		return ""
	}
	return values.StringAt(resource.Object, "spec", "targetNamespace")
}

// CreatesOwnNamespace reports whether a HelmRelease asks Helm to create the namespace that the
// HelmRelease itself is in.
func CreatesOwnNamespace(resource *unstructured.Unstructured) bool {
	if deploy.KindOf(resource) != KindHelmRelease {
		return false
	}

	spec := resource.Object["spec"]
	return values.At(spec, "install", "createNamespace") == true && values.At(spec, "targetNamespace") == nil
}

// SourceField returns the field in which a Flux resource refers to its source, or nil if it has none.
func SourceField(resource *unstructured.Unstructured) values.Path {
	if !IsGroup(resource.GroupVersionKind().Group) {
		return nil
	}

	candidates := []values.Path{
		{"spec", "sourceRef"},
		{"spec", "chartRef"},
		{"spec", "chart", "spec", "sourceRef"},
	}
	for _, field := range candidates {
		if values.At(resource.Object, field...) != nil {
			return field
		}
	}
	return nil
}
