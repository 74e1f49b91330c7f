package objectcheck

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Nearest returns the value at a path and the length of the path, or else those of its closest existing parent.
func Nearest(root any, path values.Path) (value any, depth int) {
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

// resolve turns the field of a validation error into a path in the object. Kubernetes prints keys with their dots, and some
// fields as its internal types have them.
func resolve(node any, field string) values.Path {
	var path values.Path
	for field != "" && field != "<nil>" {
		var key string
		key, field = cutKey(node, field)
		for _, step := range spelling(node, key) {
			path = append(path, step)
			node, _ = child(node, step)
		}
	}
	return path
}

func cutKey(node any, field string) (key, rest string) {
	if inside, ok := strings.CutPrefix(field, "["); ok {
		key, rest, _ = strings.Cut(inside, "]")
		return key, strings.TrimPrefix(rest, ".")
	}
	for end := len(field); end > 0; end = strings.LastIndexAny(field[:end], ".[") {
		if _, ok := child(node, field[:end]); ok || !strings.ContainsAny(field[:end], ".[") {
			return field[:end], strings.TrimPrefix(field[end:], ".")
		}
	}
	return field, ""
}

// spelling returns the keys under which a manifest has a field.
func spelling(node any, key string) values.Path {
	for _, path := range []values.Path{{key}, {"metadata", key}, {strings.Replace(key, "data", "stringData", 1)}} {
		if _, depth := Nearest(node, path); depth == len(path) {
			return path
		}
	}
	return values.Path{key}
}

// narrow extends the path of a map or list to the entry that an error quotes. Labels and resources are reported as a whole.
func narrow(root any, path values.Path, bad any, detail string) values.Path {
	node, depth := Nearest(root, path)
	text, isText := bad.(string)
	if depth < len(path) || !isText || text == "" {
		return path
	}
	switch v := node.(type) {
	case map[string]any:
		keys := slices.Sorted(maps.Keys(v))
		i := slices.IndexFunc(keys, func(key string) bool { return strings.Contains(detail, " "+key+" limit") })
		if i < 0 {
			i = slices.IndexFunc(keys, func(key string) bool { return key == text || v[key] == bad })
		}
		if i >= 0 {
			return append(path, keys[i])
		}
	case []any:
		if i := slices.Index(v, bad); i >= 0 {
			return append(path, strconv.Itoa(i))
		}
	}
	return path
}

func within(path, parent values.Path) bool {
	return len(path) >= len(parent) && slices.Equal(path[:len(parent)], parent)
}

// size estimates the length of a value as JSON, without escapes. It stops counting past the limit.
func size(value any, limit int) int {
	total := 4
	switch v := value.(type) {
	case string:
		total += len(v)
	case []any:
		for _, item := range v {
			if total += size(item, limit-total); total > limit {
				break
			}
		}
	case map[string]any:
		for key, item := range v {
			if total += len(key) + size(item, limit-total); total > limit {
				break
			}
		}
	}
	return total
}
