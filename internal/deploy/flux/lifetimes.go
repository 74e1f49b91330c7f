package flux

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// servedVersion records which releases of Flux serve one API version, according to their CRDs.
type servedVersion struct {
	// group is the API group without the suffix toolkit.fluxcd.io.
	group   string
	version string
	// kinds is nil if the row holds for the whole group.
	kinds []string
	// added is the N of the first Flux 2.N that serves the version.
	added int
	// removed is the N of the first Flux 2.N that no longer serves the version, or 0.
	removed int
}

// servedVersions lists the API versions of each kind from the newest to the oldest. LifetimeOf relies on that order.
func servedVersions() []servedVersion {
	return []servedVersion{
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
		{group: "notification", version: "v1", kinds: []string{"Alert", "Provider"}, added: 10},
		{group: "notification", version: "v1beta3", kinds: []string{"Alert", "Provider"}, added: 2},
		{group: "notification", version: "v1beta2", removed: 9},
		{group: "notification", version: "v1beta1", removed: 7},
		{group: "image", version: "v1", added: 7},
		{group: "image", version: "v1beta2", removed: 9},
		{group: "image", version: "v1beta1", removed: 7},
	}
}

// Lifetime is the range of releases of Flux that serve an API version. For example, HelmRelease v2beta2 was added in
// Flux 2.2 and removed in Flux 2.8.
type Lifetime struct {
	// Added is the minor version of Flux that added the API version.
	Added int
	// Removed is the minor version of Flux that removed it, or 0 if it is still served.
	Removed int
	// Newest is the newest apiVersion of the kind. For a removed version, it is the newest one at the time of the
	// removal, so that every Flux which needs a replacement serves it.
	Newest string
}

// LifetimeOf returns the lifetime of one API version of a Flux kind, and false if the table does not have it.
func LifetimeOf(gvk schema.GroupVersionKind) (Lifetime, bool) {
	var rowsOfKind []servedVersion
	for _, row := range servedVersions() {
		coversGroup := row.group+"."+Domain == gvk.Group
		coversKind := row.kinds == nil || slices.Contains(row.kinds, gvk.Kind)
		if !coversGroup || !coversKind {
			continue
		}

		rowsOfKind = append(rowsOfKind, row)
		if row.version != gvk.Version {
			continue
		}

		// The row itself always matches.
		i := slices.IndexFunc(rowsOfKind, func(newer servedVersion) bool {
			return row.removed == 0 || newer.added <= row.removed
		})
		newest := gvk.Group + "/" + rowsOfKind[i].version
		return Lifetime{Added: row.added, Removed: row.removed, Newest: newest}, true
	}
	return Lifetime{}, false
}
