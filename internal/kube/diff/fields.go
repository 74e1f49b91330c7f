// Package diff compares two states of a Kubernetes object field by field, and prints the differences without secrets.
package diff

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Field is one difference between two states of an object.
type Field struct {
	// Name identifies the field in both states, such as "spec.containers[name=web].image".
	Name string
	// Shape is Name without the keys of list items, such as "spec.containers[].image".
	Shape string
	// Path leads to the field in the new state, through map keys and list indexes.
	Path values.Path
	// OldPath leads to the field in the old state. It differs from Path if a list item has moved.
	OldPath values.Path
	// Before is the old value, or nil if the field was added.
	Before any
	// After is the new value, or nil if the field was removed.
	After any
	// Reordered marks a list whose items changed places. Before and After then hold the keys of the items.
	Reordered bool
	// Secret makes a Masker hide both values. The caller sets it.
	Secret bool

	// roots holds the whole objects. A Masker needs them to recognize a secret by its context, such as the name of
	// an environment variable.
	roots *objectStates
}

type objectStates struct {
	before map[string]any
	after  map[string]any
}

// Fields returns the deepest fields that differ between two states of an object, in a stable order.
// List items are matched by their merge keys, so an inserted item does not make the following items differ.
func Fields(before, after map[string]any) []Field {
	root := Field{Before: before, After: after, roots: &objectStates{before: before, after: after}}
	return root.appendDiffs(nil)
}

// IsWithin reports whether a field name equals parent or lies below it. For example, "a.b" and "a[name=b]" are
// within "a", but "ab" is not. An empty parent stands for the whole object.
func IsWithin(name, parent string) bool {
	rest, hasPrefix := strings.CutPrefix(name, parent)
	if !hasPrefix {
		return false
	}
	return parent == "" || rest == "" || rest[0] == '.' || rest[0] == '['
}

// Overlap reports whether one of two field names lies within the other.
func Overlap(a, b string) bool {
	return IsWithin(a, b) || IsWithin(b, a)
}

// Touches reports whether any of the fields is the named field, or lies above or below it.
func Touches(fields []Field, name string) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return Overlap(f.Name, name) })
}

// Key returns the last element of the field's path, or "" for the whole object.
func (f Field) Key() string {
	if len(f.Path) == 0 {
		return ""
	}
	return f.Path[len(f.Path)-1]
}

// appendDiffs appends the differences inside the field, or the field itself if its values cannot be broken down.
func (f Field) appendDiffs(diffs []Field) []Field {
	if isEqual(f.Before, f.After) {
		return diffs
	}

	oldMap, wasMap := asMap(f.Key(), f.Before)
	newMap, isMap := asMap(f.Key(), f.After)
	if wasMap && isMap {
		return f.appendMapDiffs(diffs, oldMap, newMap)
	}

	oldList, wasList := asList(f.Before)
	newList, isList := asList(f.After)
	if wasList && isList {
		return f.appendListDiffs(diffs, oldList, newList)
	}

	return append(diffs, f)
}

// asMap returns a field's value as a map. An empty map can have a meaning, as in "emptyDir: {}", so an absent value
// counts as an empty map only for some well-known fields.
func asMap(fieldName string, value any) (map[string]any, bool) {
	if value == nil {
		optionalMaps := []string{"metadata", "labels", "annotations", "data", "stringData", "resources", "nodeSelector"}
		return nil, slices.Contains(optionalMaps, fieldName)
	}
	content, isMap := value.(map[string]any)
	return content, isMap
}

// asList returns a value as a list. An absent value counts as an empty list.
func asList(value any) ([]any, bool) {
	items, isList := value.([]any)
	return items, isList || value == nil
}

func (f Field) appendMapDiffs(diffs []Field, before, after map[string]any) []Field {
	keys := slices.Collect(maps.Keys(before))
	keys = slices.AppendSeq(keys, maps.Keys(after))
	slices.Sort(keys)

	for _, key := range slices.Compact(keys) {
		if isEqual(before[key], after[key]) {
			continue
		}

		step := values.Path{key}
		child := Field{
			Name:    step.Under(f.Name),
			Shape:   step.Under(f.Shape),
			Path:    slices.Concat(f.Path, step),
			OldPath: slices.Concat(f.OldPath, step),
			Before:  before[key],
			After:   after[key],
			roots:   f.roots,
		}
		diffs = child.appendDiffs(diffs)
	}
	return diffs
}

// appendListDiffs appends the removed items, then the added and changed items, and finally a change of order.
// If the items cannot be matched, the whole list is one difference.
func (f Field) appendListDiffs(diffs []Field, before, after []any) []Field {
	oldKeys, newKeys, ok := matchItems(f.Key(), before, after)
	if !ok {
		return append(diffs, f)
	}
	oldIndexes := indexByValue(oldKeys)
	newIndexes := indexByValue(newKeys)

	// The order is compared only for the items that both lists have.
	var oldOrder, newOrder []any
	for oldIndex, key := range oldKeys {
		if _, remains := newIndexes[key]; !remains {
			removed := f.itemField(key, oldIndex, oldIndex, before[oldIndex], nil)
			diffs = append(diffs, removed)
			continue
		}
		oldOrder = append(oldOrder, key)
	}

	for newIndex, key := range newKeys {
		oldIndex, existed := oldIndexes[key]
		if !existed {
			added := f.itemField(key, newIndex, newIndex, nil, after[newIndex])
			diffs = append(diffs, added)
			continue
		}
		newOrder = append(newOrder, key)
		item := f.itemField(key, oldIndex, newIndex, before[oldIndex], after[newIndex])
		diffs = item.appendDiffs(diffs)
	}

	if !slices.Equal(oldOrder, newOrder) {
		f.Before = oldOrder
		f.After = newOrder
		f.Reordered = true
		diffs = append(diffs, f)
	}
	return diffs
}

// itemField returns the Field for one item of the list f.
func (f Field) itemField(key string, oldIndex, newIndex int, before, after any) Field {
	return Field{
		Name:    f.Name + "[" + key + "]",
		Shape:   f.Shape + "[]",
		Path:    append(slices.Clip(f.Path), strconv.Itoa(newIndex)),
		OldPath: append(slices.Clip(f.OldPath), strconv.Itoa(oldIndex)),
		Before:  before,
		After:   after,
		roots:   f.roots,
	}
}

// matchItems gives the items of two lists keys such as "name=web", so that corresponding items have the same key.
// It returns false if the items cannot be matched.
func matchItems(listName string, before, after []any) (oldKeys, newKeys []string, ok bool) {
	for _, mergeKey := range mergeKeyCandidates(listName) {
		oldKeys = itemKeys(before, mergeKey)
		newKeys = itemKeys(after, mergeKey)
		if oldKeys != nil && newKeys != nil {
			return oldKeys, newKeys, true
		}
	}

	// Maps without a merge key are matched by index, provided that their number is unchanged.
	indexKeys := make([]string, len(before))
	for i, item := range before {
		if _, isMap := item.(map[string]any); !isMap {
			return nil, nil, false
		}
		indexKeys[i] = strconv.Itoa(i)
	}
	return indexKeys, indexKeys, len(before) == len(after)
}

// mergeKeyCandidates returns the fields that may identify the items of a list, in the order in which to try them.
func mergeKeyCandidates(listName string) []string {
	switch listName {
	case "volumeMounts":
		return []string{"mountPath"}
	case "volumeDevices":
		return []string{"devicePath"}
	case "ports":
		return []string{"containerPort", "port", "name"}
	case "hostAliases":
		return []string{"ip"}
	case "topologySpreadConstraints":
		return []string{"topologyKey"}
	default:
		return []string{"name"}
	}
}

// itemKeys returns "mergeKey=value" for each item. It returns nil if a value is missing or occurs twice.
func itemKeys(items []any, mergeKey string) []string {
	keys := make([]string, len(items))
	for i, item := range items {
		content, _ := item.(map[string]any)
		value := content[mergeKey]
		if value == nil {
			// Embedded objects, such as volume claim templates, have their name in the metadata.
			metadata, _ := content["metadata"].(map[string]any)
			value = metadata[mergeKey]
		}

		switch value.(type) {
		case string, int64, float64:
			keys[i] = fmt.Sprintf("%s=%v", mergeKey, value)
		default:
			return nil
		}
	}

	hasDuplicates := len(indexByValue(keys)) < len(keys)
	if hasDuplicates {
		return nil
	}
	return keys
}

// indexByValue maps each string to its last index in the list.
func indexByValue(list []string) map[string]int {
	indexes := make(map[string]int, len(list))
	for i, value := range list {
		indexes[value] = i
	}
	return indexes
}

// isEqual compares two decoded YAML values. It is several times faster on them than reflect.DeepEqual.
func isEqual(a, b any) bool {
	switch first := a.(type) {
	case nil, string, bool, int64, float64:
		return a == b
	case []any:
		second, isList := b.([]any)
		return isList && slices.EqualFunc(first, second, isEqual)
	case map[string]any:
		second, isMap := b.(map[string]any)
		if !isMap {
			return false
		}
		// Revisions share their unchanged objects, so the maps are often the same in memory.
		isSameMap := reflect.ValueOf(first).UnsafePointer() == reflect.ValueOf(second).UnsafePointer()
		return isSameMap || maps.EqualFunc(first, second, isEqual)
	}
	return reflect.DeepEqual(a, b)
}
