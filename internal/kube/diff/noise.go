package diff

import (
	"reflect"
	"slices"
	"strings"
)

// Random replaces output that differs between two renders of the same inputs.
const Random = "[random]"

// IsNoise reports whether the field only follows other changes: a chart or version label, or a checksum annotation.
// Selectors and volume claim templates are never noise, because a change there has consequences.
func (f Field) IsNoise() bool {
	n := len(f.Path)
	if n < 3 || f.Path[n-3] != "metadata" || slices.Contains(f.Path, "volumeClaimTemplates") {
		return false
	}
	switch f.Path[n-2] {
	case "labels":
		return slices.Contains([]string{"helm.sh/chart", "chart", "app.kubernetes.io/version"}, f.Key())
	case "annotations":
		return isChecksum(f.Key(), f.Before) || isChecksum(f.Key(), f.After)
	}
	return false
}

func isChecksum(key string, value any) bool {
	text, ok := value.(string)
	key = strings.ToLower(key)
	digest := text == Random || (len(text) >= 8 && strings.Trim(text, "0123456789abcdef") == "")
	return (ok && strings.HasPrefix(key, "checksum/")) ||
		(digest && (strings.Contains(key, "checksum") || strings.Contains(key, "hash")))
}

// MaskRandomValues returns what two renders of one object have in common, with Random for each value or line that differs.
func MaskRandomValues(first, second map[string]any) map[string]any {
	out := make(map[string]any, len(first))
	for key, value := range first {
		out[key] = stable(value, second[key])
	}
	return out
}

func stable(first, second any) any {
	if reflect.DeepEqual(first, second) {
		return first
	}

	switch a := first.(type) {
	case map[string]any:
		if b, ok := second.(map[string]any); ok {
			return MaskRandomValues(a, b)
		}
	case []any:
		if b, ok := second.([]any); ok && len(a) == len(b) {
			out := make([]any, len(a))
			for i := range a {
				out[i] = stable(a[i], b[i])
			}
			return out
		}
	case string:
		b, _ := second.(string)
		lines := strings.Split(a, "\n")
		others := indexes(strings.Split(b, "\n"))
		for i, line := range lines {
			if _, same := others[line]; !same {
				lines[i] = Random
			}
		}
		return strings.Join(slices.CompactFunc(lines, func(x, y string) bool {
			return x == Random && y == Random
		}), "\n")
	}

	return Random
}
