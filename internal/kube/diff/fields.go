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
	// Name identifies the field in any state: spec.containers[name=web].image.
	Name string
	// Shape is Name without the keys of list items: spec.containers[].image.
	Shape string
	// Path and OldPath lead to the field in the new and the old state, with list indexes.
	Path, OldPath values.Path
	// Before and After are nil where the field is absent.
	Before, After any
	// Reordered marks a list whose items changed places. Before and After then list their keys.
	Reordered bool
	// Secret makes a Masker hide both values. The caller sets it.
	Secret bool

	// roots say what stands beside the field, such as the name of an environment variable.
	roots *states
}

type states struct{ before, after map[string]any }

// Fields returns the deepest fields that differ, in a stable order. List items are matched by their merge keys.
func Fields(before, after map[string]any) []Field {
	return Field{Before: before, After: after, roots: &states{before, after}}.collect(nil)
}

// IsWithin reports whether a field name is another one or lies below it.
func IsWithin(name, parent string) bool {
	rest, ok := strings.CutPrefix(name, parent)
	return ok && (parent == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
}

// Overlap reports whether one of two field names lies within the other.
func Overlap(a, b string) bool { return IsWithin(a, b) || IsWithin(b, a) }

// Touches reports whether any of the fields overlaps a name.
func Touches(fields []Field, name string) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return Overlap(f.Name, name) })
}

// Key returns the last step of the path.
func (f Field) Key() string {
	if len(f.Path) == 0 {
		return ""
	}
	return f.Path[len(f.Path)-1]
}

func (f Field) collect(out []Field) []Field {
	if isEqual(f.Before, f.After) {
		return out
	}

	// An empty map can mean something (emptyDir: {}), so only these equal an absent one.
	optional := slices.Contains(
		[]string{"metadata", "labels", "annotations", "data", "stringData", "resources", "nodeSelector"},
		f.Key(),
	)
	if before, after, ok := both[map[string]any](f, optional); ok {
		keys := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			if isEqual(before[key], after[key]) {
				continue
			}
			step := values.Path{key}
			out = Field{
				Name:    step.Under(f.Name),
				Shape:   step.Under(f.Shape),
				Path:    slices.Concat(f.Path, step),
				OldPath: slices.Concat(f.OldPath, step),
				Before:  before[key],
				After:   after[key],
				roots:   f.roots,
			}.collect(out)
		}

		return out
	}
	if before, after, ok := both[[]any](f, true); ok {
		return f.collectItems(out, before, after)
	}

	return append(out, f)
}

// isEqual is reflect.DeepEqual, which is several times slower on decoded YAML.
func isEqual(a, b any) bool {
	switch first := a.(type) {
	case nil, string, bool, int64, float64:
		return a == b
	case []any:
		second, isList := b.([]any)
		return isList && slices.EqualFunc(first, second, isEqual)
	case map[string]any:
		second, isMap := b.(map[string]any)
		isShared := isMap && reflect.ValueOf(first).UnsafePointer() == reflect.ValueOf(second).UnsafePointer()
		return isShared || (isMap && maps.EqualFunc(first, second, isEqual))
	}
	return reflect.DeepEqual(a, b)
}

func both[T any](f Field, optional bool) (before, after T, ok bool) {
	before, had := f.Before.(T)
	after, has := f.After.(T)
	return before, after, (had || (optional && f.Before == nil)) && (has || (optional && f.After == nil))
}

func (f Field) collectItems(out []Field, before, after []any) []Field {
	oldKeys, newKeys, ok := matchItems(f.Key(), before, after)
	if !ok {
		return append(out, f)
	}

	oldIndex := indexes(oldKeys)
	newIndex := indexes(newKeys)
	var oldOrder, newOrder []any
	for i, key := range oldKeys {
		if _, stays := newIndex[key]; stays {
			oldOrder = append(oldOrder, key)
		} else {
			out = append(out, f.itemField(key, i, i, before[i], nil))
		}
	}

	for j, key := range newKeys {
		if i, stays := oldIndex[key]; stays {
			newOrder, out = append(newOrder, key), f.itemField(key, i, j, before[i], after[j]).collect(out)
		} else {
			out = append(out, f.itemField(key, j, j, nil, after[j]))
		}
	}

	if !slices.Equal(oldOrder, newOrder) {
		f.Before = oldOrder
		f.After = newOrder
		f.Reordered = true
		out = append(out, f)
	}

	return out
}

func (f Field) itemField(key string, i, j int, before, after any) Field {
	return Field{
		Name:    f.Name + "[" + key + "]",
		Shape:   f.Shape + "[]",
		Before:  before,
		After:   after,
		roots:   f.roots,
		OldPath: append(slices.Clip(f.OldPath), strconv.Itoa(i)),
		Path:    append(slices.Clip(f.Path), strconv.Itoa(j)),
	}
}

func indexes(keys []string) map[string]int {
	out := make(map[string]int, len(keys))
	for i, key := range keys {
		out[key] = i
	}
	return out
}

// mergeKeys returns the keys that may identify the items of a list: those of Kubernetes' own lists,
// then the conventional name.
func mergeKeys(list string) []string {
	switch list {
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
	}
	return []string{"name"}
}

// matchItems returns a key for each item. Maps without a merge key are matched by index if their number is unchanged.
func matchItems(list string, before, after []any) (oldKeys, newKeys []string, ok bool) {
	for _, key := range mergeKeys(list) {
		oldKeys, newKeys = itemKeys(before, key), itemKeys(after, key)
		if oldKeys != nil && newKeys != nil {
			return oldKeys, newKeys, true
		}
	}

	keys := make([]string, len(before))
	for i, item := range before {
		if _, isMap := item.(map[string]any); !isMap {
			return nil, nil, false
		}
		keys[i] = strconv.Itoa(i)
	}

	return keys, keys, len(before) == len(after)
}

// itemKeys returns nil unless every item has its own value for the key.
func itemKeys(items []any, key string) []string {
	out := make([]string, len(items))
	for i, item := range items {
		content, _ := item.(map[string]any)
		if metadata, ok := content["metadata"].(map[string]any); ok && content[key] == nil {
			content = metadata
		}
		switch content[key].(type) {
		case string, int64, float64:
			out[i] = fmt.Sprintf("%s=%v", key, content[key])
		default:
			return nil
		}
	}

	if len(indexes(out)) < len(out) {
		return nil
	}

	return out
}
