package objectcheck

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// rootField is how Kubernetes prints the field of an error about the object as a whole.
const rootField = "<nil>"

// manifestPath converts the field of a validation error, such as "spec.ports[0].name", to a path in the manifest.
// It needs the manifest, because Kubernetes does not escape the dots in keys, and names some fields as its internal
// types have them.
func manifestPath(manifest any, field string) values.Path {
	var path values.Path
	node := manifest
	for field != "" && field != rootField {
		key, rest := values.CutField(node, field)
		steps := locateKey(node, key)

		path = append(path, steps...)
		node = values.At(node, steps...)
		field = rest
	}
	return path
}

// locateKey returns the path below a node at which the manifest has a key that an error names.
// If the manifest does not have the key, the path is the key itself.
func locateKey(node any, key string) values.Path {
	candidates := []values.Path{
		{key},
		// Errors about a pod template say "template.labels" for "template.metadata.labels".
		{"metadata", key},
		// The stringData of a Secret is merged into its data before validation.
		{strings.Replace(key, "data", "stringData", 1)},
	}

	for _, candidate := range candidates {
		if _, exists := values.Lookup(node, candidate); exists {
			return candidate
		}
	}
	return values.Path{key}
}

// narrowToEntry extends the path of a map or list to the entry that an error quotes, because Kubernetes reports
// labels and resources as a whole. It returns the path unchanged if no entry matches.
func narrowToEntry(manifest any, path values.Path, badValue any, detail string) values.Path {
	node, exists := values.Lookup(manifest, path)
	badText, _ := badValue.(string)
	if !exists || badText == "" {
		return path
	}

	switch node := node.(type) {
	case map[string]any:
		if key, found := findOffendingKey(node, badText, detail); found {
			return append(path, key)
		}
	case []any:
		if index := slices.Index(node, badValue); index >= 0 {
			return append(path, strconv.Itoa(index))
		}
	}
	return path
}

// findOffendingKey returns the key of the map entry that an error is about.
func findOffendingKey(entries map[string]any, badText, detail string) (string, bool) {
	keys := slices.Sorted(maps.Keys(entries))

	// An error about a request names the resource: "must be less than or equal to cpu limit of 1".
	for _, key := range keys {
		if strings.Contains(detail, " "+key+" limit") {
			return key, true
		}
	}

	// An error about a label quotes either its key or its value.
	for _, key := range keys {
		if key == badText || entries[key] == badText {
			return key, true
		}
	}
	return "", false
}

// lastKey returns the last element of a path, or "" for an empty path.
func lastKey(path values.Path) string {
	if len(path) == 0 {
		return ""
	}
	return path[len(path)-1]
}

// parentPath returns a path without its last element. An empty path is its own parent.
func parentPath(path values.Path) values.Path {
	if len(path) == 0 {
		return path
	}
	return path[:len(path)-1]
}

// estimateJSONSize estimates the length of a value as JSON, ignoring escapes. It stops counting above the limit.
func estimateJSONSize(value any, limit int) int {
	// The overhead stands for quotes, brackets and separators, or for a short number.
	const overheadPerValue = 4

	total := overheadPerValue
	switch value := value.(type) {
	case string:
		total += len(value)
	case []any:
		for _, item := range value {
			total += estimateJSONSize(item, limit-total)
			if total > limit {
				return total
			}
		}
	case map[string]any:
		for key, child := range value {
			total += len(key) + estimateJSONSize(child, limit-total)
			if total > limit {
				return total
			}
		}
	}
	return total
}
