package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func extend(path values.Path, key string) values.Path { return append(slices.Clip(path), key) }

func sortedKeys(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }

// leaves returns the paths of the strings that match, in order.
func leaves(value any, matches func(string) bool) (found []values.Path) {
	for path, text := range values.All[string](value, nil) {
		if matches(text) {
			found = append(found, slices.Clone(path))
		}
	}
	slices.SortFunc(found, slices.Compare)
	return found
}

// mentions reports whether a key or a string of an object contains a text.
func mentions(value any, part string) bool {
	return values.AnyString(value, func(s string) bool { return strings.Contains(s, part) })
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
