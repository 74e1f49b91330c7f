package deploy

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Kind is the kind of an object with its API group, such as "Job.batch". The group matters because projects share
// names: both Flux and Kustomize have a Kustomization.
type Kind string

// The built-in kinds that the tools treat differently from others.
const (
	KindNamespace Kind = "Namespace"
	KindCRD       Kind = "CustomResourceDefinition.apiextensions.k8s.io"
)

// KindOf returns the kind of an object. It is empty for nil.
func KindOf(obj *unstructured.Unstructured) Kind {
	if obj == nil {
		return ""
	}
	return KindIn(obj.Object)
}

// KindIn returns the kind of an object or a reference that is given as a map.
func KindIn(object map[string]any) Kind {
	apiVersion, _ := object["apiVersion"].(string)
	kind, _ := object["kind"].(string)
	return KindNamed(apiVersion, kind)
}

// KindNamed combines an apiVersion and a kind: "batch/v1" and "Job" give "Job.batch".
// The result is empty if the apiVersion is malformed.
func KindNamed(apiVersion, kind string) Kind {
	version, err := schema.ParseGroupVersion(apiVersion)
	if err != nil {
		return ""
	}
	return Kind(schema.GroupKind{Group: version.Group, Kind: kind}.String())
}

// Name returns the kind without its group.
func (k Kind) Name() string {
	name, _, _ := strings.Cut(string(k), ".")
	return name
}

// GroupKind returns the kind in the form that the Kubernetes libraries take.
func (k Kind) GroupKind() schema.GroupKind { return schema.ParseGroupKind(string(k)) }

// IsNamespaceOrCRD reports whether an object is a Namespace or a CRD. The tools apply those first.
func IsNamespaceOrCRD(obj *unstructured.Unstructured) bool {
	kind := KindOf(obj)
	return kind == KindNamespace || kind == KindCRD
}

// API describes one API group of a tool.
type API struct {
	Group string
	Kinds []string
	// Versions are the API versions that any release of the tool serves, newest first.
	Versions []string
}
