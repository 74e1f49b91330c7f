// Package diff compares two sets of Kubernetes objects.
package diff

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/values"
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
		out = append(out, Change{Change: change, APIVersion: u.GetAPIVersion(), Kind: u.GetKind(), Name: u.GetName(), Fields: fields})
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

// changedFields returns the fields in which two states of an object differ.
func changedFields(before, after *unstructured.Unstructured) []string {
	found := map[string]bool{}
	compareValues("", withoutData(before), withoutData(after), found)
	return slices.Sorted(maps.Keys(found))
}

// withoutData keeps of the data of a Secret only its keys: charts generate values again with each render.
func withoutData(u *unstructured.Unstructured) map[string]any {
	if u.GetAPIVersion() != "v1" || u.GetKind() != "Secret" {
		return u.Object
	}
	content := maps.Clone(u.Object)
	for _, field := range []string{"data", "stringData"} {
		data, _ := content[field].(map[string]any)
		keys := make(map[string]any, len(data))
		for key := range data {
			keys[key] = ""
		}
		content[field] = keys
	}
	return content
}

// compareValues adds the deepest fields that differ. Items of a list are paired by their names; labels and annotations count as one
// field each.
func compareValues(at string, a, b any, found map[string]bool) {
	if reflect.DeepEqual(a, b) {
		return
	}
	if itemsA, itemsB := byName(a), byName(b); itemsA != nil && itemsB != nil {
		for name := range union(itemsA, itemsB) {
			compareValues(at+"[]", itemsA[name], itemsB[name], found)
		}
		return
	}
	mapA, okA := a.(map[string]any)
	mapB, okB := b.(map[string]any)
	if !okA || !okB || IsMetadata(at) {
		found[at] = true
		return
	}
	for key := range union(mapA, mapB) {
		compareValues(values.Path{key}.Under(at), mapA[key], mapB[key], found)
	}
}

// IsMetadata reports whether a field holds labels or annotations, which mostly name the version.
func IsMetadata(field string) bool {
	return strings.HasSuffix(field, "metadata.labels") || strings.HasSuffix(field, "metadata.annotations")
}

// byName returns the items of a list by their names, nil where one has none or two have the same.
func byName(list any) map[string]any {
	items, _ := list.([]any)
	out := make(map[string]any, len(items))
	for _, item := range items {
		content, _ := item.(map[string]any)
		name, _ := content["name"].(string)
		if name == "" || out[name] != nil {
			return nil
		}
		out[name] = item
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

func union(a, b map[string]any) map[string]any {
	out := make(map[string]any, len(a)+len(b))
	maps.Copy(out, a)
	maps.Copy(out, b)
	return out
}
