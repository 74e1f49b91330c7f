package flux

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The kinds with which Flux Operator installs Flux, and feeds a ResourceSet.
const (
	KindInstance      deploy.Kind = "FluxInstance." + GroupOperator
	KindInputProvider deploy.Kind = "ResourceSetInputProvider." + GroupOperator
)

// UninstallsFlux reports whether deleting an object makes Flux Operator remove Flux's controllers and CRDs.
func UninstallsFlux(obj *unstructured.Unstructured) bool {
	return deploy.KindOf(obj) == KindInstance && deploy.Annotation(obj, keyOperatorReconcile) != "disabled"
}

// DefaultRoot is the default name and namespace of a cluster's first Kustomization, and of its source.
const DefaultRoot = "flux-system"

// NewRootKustomization returns a cluster's first Kustomization, as "flux bootstrap" and Flux Operator create it.
// The Kustomization and its source have the same name.
func NewRootKustomization(sourceKind, namespace, name, dir string) map[string]any {
	return map[string]any{
		"apiVersion": GroupKustomize + "/v1",
		"kind":       KindKustomization.Name(),
		"metadata":   map[string]any{"name": name, "namespace": namespace},
		"spec": map[string]any{
			"interval":  "10m",
			"path":      dir,
			"prune":     true,
			"sourceRef": map[string]any{"kind": sourceKind, "name": name},
		},
	}
}

// SyncObjects returns the source and the Kustomization that Flux Operator creates for a FluxInstance's spec.sync.
func SyncObjects(instance map[string]any) []map[string]any {
	sync := values.At(instance, "spec", "sync")
	namespace := cmp.Or(values.StringAt(instance, "metadata", "namespace"), DefaultRoot)
	name := cmp.Or(values.StringAt(sync, "name"), namespace)
	sourceKind := cmp.Or(values.StringAt(sync, "kind"), "GitRepository")

	source := map[string]any{
		"apiVersion": GroupSource + "/v1",
		"kind":       sourceKind,
		"metadata":   map[string]any{"name": name, "namespace": namespace},
		"spec":       sourceSpec(sourceKind, values.StringAt(sync, "url"), values.StringAt(sync, "ref")),
	}
	root := NewRootKustomization(sourceKind, namespace, name, values.StringAt(sync, "path"))
	return []map[string]any{source, root}
}

// sourceSpec puts the url and the ref of spec.sync into the fields that the kind of source has for them.
func sourceSpec(kind, url, ref string) map[string]any {
	const interval = "1m"

	switch kind {
	case "Bucket":
		return map[string]any{"interval": interval, "endpoint": url, "bucketName": ref}
	case "OCIRepository":
		return map[string]any{"interval": interval, "url": url, "ref": map[string]any{"tag": ref}}
	default:
		return map[string]any{"interval": interval, "url": url, "ref": map[string]any{"name": ref}}
	}
}
