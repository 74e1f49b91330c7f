package cli

import (
	"cmp"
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
	changeAdded   = "added"
	changeChanged = "changed"
	changeRemoved = "removed"
	// changeKept says that the chart no longer has the object, and that it stays in the cluster.
	changeKept = "kept"
)

// objectChange is the difference of one object as --output json prints it. It holds no value of the object.
type objectChange struct {
	Change     string `json:"change"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	// ByAdministrator marks RBAC and definitions, which the Operator does not apply.
	ByAdministrator bool `json:"byAdministrator,omitempty"`
	// Fields are those that differ, in the notation of jq.
	Fields []string `json:"fields,omitempty"`
}

// compareReleases returns how the objects of one render differ from those of another. Hooks run with every version, so they are left
// out. Names and fields may repeat a secret, which is masked.
func compareReleases(before, after *reviewed) []objectChange {
	out := append(compareObjects(before.objects, after.objects, false), compareObjects(before.provisioned, after.provisioned, true)...)
	older, newer := before.effective.Secrets(), after.effective.Secrets()
	clean := func(text string) string { return newer.Clean(older.Clean(text)) }
	for i, c := range out {
		out[i].Name = clean(c.Name)
		for j, field := range c.Fields {
			c.Fields[j] = clean(field)
		}
	}
	slices.SortStableFunc(out, func(a, b objectChange) int {
		return cmp.Or(cmp.Compare(a.Change, b.Change), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return out
}

func compareObjects(before, after []orderedObject, byAdministrator bool) []objectChange {
	var out []objectChange
	add := func(change string, u *unstructured.Unstructured, fields []string) {
		out = append(out, objectChange{change, u.GetAPIVersion(), u.GetKind(), u.GetName(), byAdministrator, fields})
	}
	for _, o := range after {
		old := findObject(before, o)
		if o.stage != "" {
			continue
		}
		if old == nil {
			add(changeAdded, o.object, nil)
		} else if fields := changedFields(old, o.object); len(fields) > 0 {
			add(changeChanged, o.object, fields)
		}
	}
	for _, o := range before {
		if o.stage != "" || findObject(after, o) != nil {
			continue
		}
		if _, stays := object.NeverPruned(o.object); stays || byAdministrator {
			add(changeKept, o.object, nil)
		} else {
			add(changeRemoved, o.object, nil)
		}
	}
	return out
}

// findObject returns the object with the same identity, nil for none. A hook has another life than an object of the release.
func findObject(objects []orderedObject, like orderedObject) *unstructured.Unstructured {
	ref := object.RefOf(like.object)
	for _, o := range objects {
		if (o.stage == "") == (like.stage == "") && object.RefOf(o.object).Same(ref) {
			return o.object
		}
	}
	return nil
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
	if !okA || !okB || isMetadata(at) {
		found[at] = true
		return
	}
	for key := range union(mapA, mapB) {
		compareValues(values.Path{key}.Under(at), mapA[key], mapB[key], found)
	}
}

// isMetadata reports whether a field holds labels or annotations, which mostly name the version.
func isMetadata(field string) bool {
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
