package diff

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// What becomes of an object in an upgrade.
const (
	Added   = "added"
	Changed = "changed"
	Removed = "removed"
	// Kept says that the chart no longer has the object, and that it stays in the cluster.
	Kept = "kept"
)

// Change is the difference of one object as --output json prints it. It holds no value of the object.
type Change struct {
	Change     string `json:"change"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	// ByAdministrator marks RBAC and definitions, which the Operator does not apply.
	ByAdministrator bool `json:"byAdministrator,omitempty"`
	// Fields are those that differ, in the notation of jq.
	Fields []string `json:"fields,omitempty"`
}

// Objects returns what is added, changed and removed. A removed object for which stays is true counts as kept.
func Objects(before, after []*unstructured.Unstructured, stays func(*unstructured.Unstructured) bool) []Change {
	var out []Change
	add := func(change string, u *unstructured.Unstructured, fields []string) {
		out = append(out, Change{
			Change:     change,
			APIVersion: u.GetAPIVersion(),
			Kind:       u.GetKind(),
			Name:       u.GetName(),
			Fields:     fields,
		})
	}
	for _, u := range after {
		if i := indexOf(before, u); i < 0 {
			add(Added, u, nil)
		} else if fields := changedFields(before[i], u); len(fields) > 0 {
			add(Changed, u, fields)
		}
	}

	for _, u := range before {
		switch {
		case indexOf(after, u) >= 0:
		case stays(u):
			add(Kept, u, nil)
		default:
			add(Removed, u, nil)
		}
	}

	return out
}

func indexOf(objects []*unstructured.Unstructured, like *unstructured.Unstructured) int {
	ref := object.RefOf(like)
	return slices.IndexFunc(objects, func(u *unstructured.Unstructured) bool { return object.RefOf(u).Same(ref) })
}

// changedFields returns the shapes of the fields that differ. Labels and annotations count as one
// field each. Of a Secret only the keys count, since charts generate its values again with each
// render.
func changedFields(before, after *unstructured.Unstructured) []string {
	found := map[string]bool{}
	for _, f := range Fields(before.Object, after.Object) {
		if f.Reordered ||
			(f.Before != nil && f.After != nil && after.GetKind() == "Secret" && (f.Path[0] == "data" || f.Path[0] == "stringData")) {
			continue
		}
		for _, metadata := range []string{"metadata.labels", "metadata.annotations"} {
			if prefix, _, ok := strings.Cut(f.Shape, metadata); ok {
				f.Shape = prefix + metadata
			}
		}
		found[f.Shape] = true
	}
	return slices.Sorted(maps.Keys(found))
}

// IsMetadata reports whether a field holds labels or annotations, which mostly name the version.
func IsMetadata(field string) bool {
	return strings.HasSuffix(field, "metadata.labels") || strings.HasSuffix(field, "metadata.annotations")
}
