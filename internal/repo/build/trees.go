package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func extend(path values.Path, key string) values.Path { return append(slices.Clip(path), key) }

func sortedKeys(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }

// leaves returns the paths of the strings that match.
func leaves(value any, path values.Path, matches func(string) bool) []values.Path {
	var out []values.Path
	if !anyString(value, matches) { // Most have none, and need neither sorting nor paths.
		return nil
	}
	switch v := value.(type) {
	case string:
		out = append(out, path)
	case map[string]any:
		for _, key := range sortedKeys(v) {
			out = append(out, leaves(v[key], extend(path, key), matches)...)
		}
	case []any:
		for i, below := range v {
			out = append(out, leaves(below, extend(path, strconv.Itoa(i)), matches)...)
		}
	}
	return out
}

// mentions reports whether a key or a string of an object contains a text.
func mentions(value any, part string) bool {
	return anyString(value, func(s string) bool { return strings.Contains(s, part) })
}

func anyString(value any, matches func(string) bool) bool {
	switch v := value.(type) {
	case string:
		return matches(v)
	case map[string]any:
		for key, below := range v {
			if matches(key) || anyString(below, matches) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, func(below any) bool { return anyString(below, matches) })
	}
	return false
}

// convert copies a value into another type by way of JSON.
func convert(from, into any) error {
	data, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(data, into)
	}
	if err != nil {
		return fmt.Errorf("%w: %s", errInvalid, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

func sameKeys(a, b map[string]any) bool {
	return maps.EqualFunc(a, b, func(_, _ any) bool { return true })
}
