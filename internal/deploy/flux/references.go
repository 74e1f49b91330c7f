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
	spec := resource.Object["spec"]
	return deploy.KindOf(resource) == KindHelmRelease && values.At(spec, "install", "createNamespace") == true &&
		values.At(spec, "targetNamespace") == nil
}

// SourceField returns the path of the reference to the source of a resource of Flux, or nil.
func SourceField(resource *unstructured.Unstructured) values.Path {
	if !IsGroup(resource.GroupVersionKind().Group) {
		return nil
	}
	for _, field := range []values.Path{{"spec", "sourceRef"}, {"spec", "chartRef"}, {"spec", "chart", "spec", "sourceRef"}} {
		if values.At(resource.Object, field...) != nil {
			return field
		}
	}
	return nil
}
