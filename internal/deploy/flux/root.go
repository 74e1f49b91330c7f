package flux

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The kinds of the Flux operator that decide what is built.
const (
	KindInstance      deploy.Kind = "FluxInstance." + GroupOperator
	KindInputProvider deploy.Kind = "ResourceSetInputProvider." + GroupOperator
)

// UninstallsFlux reports whether the operator removes Flux's controllers and CRDs when an object is deleted.
func UninstallsFlux(u *unstructured.Unstructured) bool {
	return deploy.KindOf(u) == KindInstance && deploy.Annotation(u, keyOperatorReconcile) != "disabled"
}

// DefaultRoot is the name and the namespace of the source and the Kustomization that Flux installs itself with.
const DefaultRoot = "flux-system"

// NewRootKustomization returns the first Kustomization of a cluster, as flux bootstrap and the operator write it.
// It has the name of its source.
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

// SyncObjects returns the source and the root that the operator makes of spec.sync of a FluxInstance.
func SyncObjects(instance map[string]any) []map[string]any {
	setting := func(name string) string { return values.StringAt(instance, "spec", "sync", name) }
	namespace := cmp.Or(values.StringAt(instance, "metadata", "namespace"), DefaultRoot)
	kind := cmp.Or(setting("kind"), "GitRepository")
	name := cmp.Or(setting("name"), namespace)
	source := map[string]any{"interval": "1m"}
	switch kind {
	case "Bucket":
		source["endpoint"], source["bucketName"] = setting("url"), setting("ref")
	case "OCIRepository":
		source["url"], source["ref"] = setting("url"), map[string]any{"tag": setting("ref")}
	default:
		source["url"], source["ref"] = setting("url"), map[string]any{"name": setting("ref")}
	}

	return []map[string]any{
		{
			"apiVersion": GroupSource + "/v1",
			"kind":       kind,
			"metadata":   map[string]any{"name": name, "namespace": namespace},
			"spec":       source,
		},
		NewRootKustomization(kind, namespace, name, setting("path")),
	}
}
