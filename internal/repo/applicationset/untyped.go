package applicationset

import (
	"strings"
)

// An ApplicationSet is read as decoded YAML, because any of its fields may hold a template or have the wrong type.

// table returns the value as a map, or nil if it has another type.
func table(value any) map[string]any {
	typed, _ := value.(map[string]any)
	return typed
}

// list returns the value as a list, or nil if it has another type.
func list(value any) []any {
	typed, _ := value.([]any)
	return typed
}

// text returns the value as a string, or "" if it has another type.
func text(value any) string {
	typed, _ := value.(string)
	return typed
}

// asStrings converts a list. An item that is not a string becomes "".
func asStrings(items []any) []string {
	converted := make([]string, len(items))
	for i, item := range items {
		converted[i] = text(item)
	}
	return converted
}

func isMapOrNull(value any) bool { return value == nil || table(value) != nil }

func isListOrNull(value any) bool { return value == nil || list(value) != nil }

// replaceInStrings returns a copy of a value in which the replacer is applied to every string, including the keys.
func replaceInStrings(value any, replacer *strings.Replacer) any {
	switch typed := value.(type) {
	case string:
		return replacer.Replace(typed)
	case map[string]any:
		entries := make(map[string]any, len(typed))
		for key, child := range typed {
			entries[replacer.Replace(key)] = replaceInStrings(child, replacer)
		}
		return entries
	case []any:
		items := make([]any, len(typed))
		for i, item := range typed {
			items[i] = replaceInStrings(item, replacer)
		}
		return items
	default:
		return value
	}
}
