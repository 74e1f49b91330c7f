package deploy

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Kind is the kind of an object with its API group, such as "Job.batch". Several projects use the same names.
type Kind string

// The built-in kinds that the tools treat differently from others.
const (
	KindNamespace Kind = "Namespace"
	KindCRD       Kind = "CustomResourceDefinition.apiextensions.k8s.io"
)

// KindOf returns the kind of an object. It is empty for nil.
func KindOf(u *unstructured.Unstructured) Kind {
	if u == nil {
		return ""
	}
	return KindIn(u.Object)
}

// KindIn returns the kind of an object or a reference that is given as a map.
func KindIn(object map[string]any) Kind {
	apiVersion, _ := object["apiVersion"].(string)
	kind, _ := object["kind"].(string)
	return KindNamed(apiVersion, kind)
}

// KindNamed returns the kind that the two fields of an object name. It is empty if the apiVersion is malformed.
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

// IsNamespaceOrCRD reports whether an object is of a kind that the tools apply before the objects that need it.
func IsNamespaceOrCRD(u *unstructured.Unstructured) bool {
	kind := KindOf(u)
	return kind == KindNamespace || kind == KindCRD
}

// API is a group of kinds with the versions that some release of their controller serves, newest first.
type API struct {
	Group           string
	Kinds, Versions []string
}
