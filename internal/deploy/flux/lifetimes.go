package flux

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// lifetime says which minor versions of Flux 2 serve a version of an API, as the CRDs of its releases show.
type lifetime struct {
	// group is the part before the Domain. Without kinds the row is for all of the group.
	group, version string
	kinds          []string
	added, removed int
}

// lifetimes has the newest version of each kind first.
func lifetimes() []lifetime {
	return []lifetime{
		{group: "kustomize", version: "v1"},
		{group: "kustomize", version: "v1beta2", removed: 8},
		{group: "kustomize", version: "v1beta1", removed: 7},
		{group: "helm", version: "v2", added: 3},
		{group: "helm", version: "v2beta2", added: 2, removed: 8},
		{group: "helm", version: "v2beta1", removed: 7},
		{group: "source", version: "v1", kinds: []string{"GitRepository"}},
		{group: "source", version: "v1", kinds: []string{"HelmRepository", "HelmChart"}, added: 3},
		{group: "source", version: "v1", kinds: []string{"Bucket"}, added: 4},
		{group: "source", version: "v1", kinds: []string{"OCIRepository"}, added: 6},
		{group: "source", version: "v1", kinds: []string{"ExternalArtifact"}, added: 7},
		{group: "source", version: "v1beta2", removed: 8},
		{group: "source", version: "v1beta1", removed: 7},
		{group: "notification", version: "v1", kinds: []string{"Receiver"}},
		{group: "notification", version: "v1beta3", kinds: []string{"Alert", "Provider"}, added: 2},
		{group: "notification", version: "v1beta2", removed: 9},
		{group: "notification", version: "v1beta1", removed: 7},
		{group: "image", version: "v1", added: 7},
		{group: "image", version: "v1beta2", removed: 9},
		{group: "image", version: "v1beta1", removed: 7},
	}
}

// Lifetime says from which minor version of Flux 2 an API is served, and until which.
type Lifetime struct {
	// Removed is 0 for an API that is still served.
	Added, Removed int
	// Newest is the newest apiVersion of the kind.
	Newest string
}

// LifetimeOf reports false for a kind or a version that is not known.
func LifetimeOf(gvk schema.GroupVersionKind) (Lifetime, bool) {
	newest := ""
	for _, row := range lifetimes() {
		hasKind := row.kinds == nil || slices.Contains(row.kinds, gvk.Kind)
		if row.group+"."+Domain != gvk.Group || !hasKind {
			continue
		}
		newest = cmp.Or(newest, gvk.Group+"/"+row.version)
		if row.version == gvk.Version {
			return Lifetime{Added: row.added, Removed: row.removed, Newest: newest}, true
		}
	}
	return Lifetime{}, false
}
