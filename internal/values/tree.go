package values

import (
	"iter"
	"maps"
	"slices"
	"strconv"
)

// Nearest returns the value at a path and the length of the path, or else those of its closest existing parent.
func Nearest(root any, path Path) (value any, depth int) {
	for i, key := range path {
		next, ok := child(root, key)
		if !ok {
			return root, i
		}
		root = next
	}
	return root, len(path)
}

func child(value any, key string) (any, bool) {
	switch v := value.(type) {
	case map[string]any:
		next, ok := v[key]
		return next, ok
	case []any:
		if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(v) {
			return v[i], true
		}
	}
	return nil, false
}

// Lookup returns the value at a path of decoded JSON or YAML, and whether there is one. A null is there.
func Lookup(root any, path Path) (any, bool) {
	if value, depth := Nearest(root, path); depth == len(path) {
		return value, true
	}
	return nil, false
}

// At is Lookup with nil for a missing value.
func At(root any, path ...string) any {
	value, _ := Lookup(root, path)
	return value
}

// StringAt is At with "" for anything but a string.
func StringAt(root any, path ...string) string {
	text, _ := At(root, path...).(string)
	return text
}

// Any reports whether a value, or one below it, matches. A map comes before its entries, which have
// no fixed order. The path is valid during the call only.
func Any(value any, at Path, matches func(Path, any) bool) bool {
	if matches(at, value) {
		return true
	}

	table, _ := value.(map[string]any)
	for key, below := range table {
		at = slices.Grow(at, 1)
		if Any(below, append(at, key), matches) {
			return true
		}
	}

	list, _ := value.([]any)
	for i, below := range list {
		at = slices.Grow(at, 1)
		if Any(below, append(at, strconv.Itoa(i)), matches) {
			return true
		}
	}

	return false
}

// All yields the values of one type as Any visits them.
func All[T any](value any, at Path) iter.Seq2[Path, T] {
	return func(yield func(Path, T) bool) {
		Any(value, slices.Clip(at), func(path Path, below any) bool {
			typed, ok := below.(T)
			return ok && !yield(path, typed)
		})
	}
}

// AnyString reports whether a key, an index or a string of a value matches.
func AnyString(value any, matches func(string) bool) bool {
	return Any(value, nil, func(at Path, below any) bool {
		text, ok := below.(string)
		return (ok && matches(text)) || (len(at) > 0 && matches(at[len(at)-1]))
	})
}

// IsScalar reports whether a value is neither a map nor a list.
func IsScalar(value any) bool { return TypeName(value) != "a map" && TypeName(value) != "a list" }

// TypeName names the type of a value, with its article.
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

// MergePatch returns a copy of an object with a JSON merge patch applied: maps merge, a null
// removes, anything else replaces.
func MergePatch(object, patch map[string]any) map[string]any {
	out := make(map[string]any, len(object)+len(patch))
	maps.Copy(out, object)
	for key, value := range patch {
		below, isMap := value.(map[string]any)
		before, _ := out[key].(map[string]any)
		switch {
		case value == nil:
			delete(out, key)
		case isMap:
			out[key] = MergePatch(before, below)
		default:
			out[key] = value
		}
	}

	return out
}
