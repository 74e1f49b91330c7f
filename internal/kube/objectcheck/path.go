package objectcheck

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// resolve turns the field of a validation error into a path in the object. Kubernetes prints keys
// with their dots, and some fields as its internal types have them.
func resolve(node any, field string) values.Path {
	var path values.Path
	for field != "" && field != "<nil>" {
		var key string
		key, field = values.CutField(node, field)
		for _, step := range spelling(node, key) {
			path = append(path, step)
			node = values.At(node, step)
		}
	}
	return path
}

// spelling returns the keys under which a manifest has a field.
func spelling(node any, key string) values.Path {
	for _, path := range []values.Path{{key}, {"metadata", key}, {strings.Replace(key, "data", "stringData", 1)}} {
		if _, depth := values.Nearest(node, path); depth == len(path) {
			return path
		}
	}
	return values.Path{key}
}

// narrow extends the path of a map or list to the entry that an error quotes. Labels and resources
// are reported as a whole.
func narrow(root any, path values.Path, bad any, detail string) values.Path {
	node, depth := values.Nearest(root, path)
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

// size estimates the length of a value as JSON, without escapes. It stops counting past the limit.
func size(value any, limit int) int {
	total := 4
	switch v := value.(type) {
	case string:
		total += len(v)
	case []any:
		for _, item := range v {
			total += size(item, limit-total)
			if total > limit {
				break
			}
		}
	case map[string]any:
		for key, item := range v {
			total += len(key) + size(item, limit-total)
			if total > limit {
				break
			}
		}
	}

	return total
}
