package values

import (
	"iter"
	"maps"
	"slices"
	"strconv"
)

// Lookup returns the value at a path in decoded JSON or YAML, and reports whether the path exists.
// An explicit null exists. List indexes are decimal strings, as in Path{"a", "list", "0"}.
func Lookup(root any, path Path) (any, bool) {
	value, depth := Nearest(root, path)
	if depth < len(path) {
		return nil, false
	}
	return value, true
}

// At returns the value at a path, or nil if the path does not exist.
func At(root any, path ...string) any {
	value, _ := Lookup(root, path)
	return value
}

// StringAt returns the string at a path, or "" if the value is missing or has another type.
func StringAt(root any, path ...string) string {
	text, _ := At(root, path...).(string)
	return text
}

// MapsAt returns the list of maps at a path. An item of another type becomes nil, so that indexes stay the same.
func MapsAt(root any, path ...string) []map[string]any {
	list, _ := At(root, path...).([]any)

	items := make([]map[string]any, len(list))
	for i, item := range list {
		items[i], _ = item.(map[string]any)
	}
	return items
}

// Nearest follows a path as far as it exists. It returns the last value reached and the number of keys followed.
func Nearest(root any, path Path) (value any, depth int) {
	value = root
	for i, key := range path {
		next, ok := child(value, key)
		if !ok {
			return value, i
		}
		value = next
	}
	return value, len(path)
}

// child returns the map entry or list item with the given key, and reports whether it exists.
func child(parent any, key string) (any, bool) {
	switch v := parent.(type) {
	case map[string]any:
		entry, ok := v[key]
		return entry, ok
	case []any:
		index, err := strconv.Atoi(key)
		if err == nil && index >= 0 && index < len(v) {
			return v[index], true
		}
	}
	return nil, false
}

// Any reports whether matches is true for the value at path, or for any value nested in it.
// Parents are visited before their children, and map entries in no fixed order.
// The path passed to matches is reused afterwards, so clone it to keep it.
func Any(value any, path Path, matches func(Path, any) bool) bool {
	if matches(path, value) {
		return true
	}

	// Growing the path before each append lets all children share one backing array.
	switch v := value.(type) {
	case map[string]any:
		for key, entry := range v {
			path = slices.Grow(path, 1)
			if Any(entry, append(path, key), matches) {
				return true
			}
		}
	case []any:
		for i, item := range v {
			path = slices.Grow(path, 1)
			if Any(item, append(path, strconv.Itoa(i)), matches) {
				return true
			}
		}
	}

	return false
}

// All iterates over the values of type T in root, including root itself. Each path starts with rootPath.
// It visits values and reuses paths as Any does.
func All[T any](root any, rootPath Path) iter.Seq2[Path, T] {
	return func(yield func(Path, T) bool) {
		Any(root, slices.Clip(rootPath), func(path Path, value any) (stop bool) {
			typed, ok := value.(T)
			return ok && !yield(path, typed)
		})
	}
}

// AnyString reports whether matches is true for any string, map key or list index in root.
func AnyString(root any, matches func(string) bool) bool {
	return Any(root, nil, func(path Path, value any) bool {
		if text, ok := value.(string); ok && matches(text) {
			return true
		}
		return len(path) > 0 && matches(path[len(path)-1])
	})
}

// IsScalar reports whether a value is neither a map nor a list.
func IsScalar(value any) bool {
	switch value.(type) {
	case map[string]any, []any:
		return false
	default:
		return true
	}
}

// TypeName describes the type of a decoded value for a message, such as "a list".
func TypeName(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case map[string]any:
		return "a map"
	case []any:
		return "a list"
	case string:
		return "a string"
	case bool:
		return "a boolean"
	default:
		return "a number"
	}
}

// MergePatch applies a JSON merge patch: maps are merged, a null removes its key, and any other value replaces
// the original. The arguments are not modified, but the result shares nested values with them.
func MergePatch(object, patch map[string]any) map[string]any {
	merged := make(map[string]any, len(object)+len(patch))
	maps.Copy(merged, object)

	for key, value := range patch {
		switch patchValue := value.(type) {
		case nil:
			delete(merged, key)
		case map[string]any:
			original, _ := merged[key].(map[string]any)
			merged[key] = MergePatch(original, patchValue)
		default:
			merged[key] = value
		}
	}

	return merged
}
