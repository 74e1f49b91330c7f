package diff

import (
	"reflect"
	"slices"
	"strings"
)

// Random replaces output that differs between two renders of the same inputs, such as a generated password.
const Random = "[random]"

// minDigestLength is the length from which a hexadecimal string is taken for a digest.
const minDigestLength = 8

// IsNoise reports whether a changed field merely follows other changes: a chart or version label, or a checksum
// annotation. Selectors and volume claim templates are never noise, because a change there has consequences.
func (f Field) IsNoise() bool {
	// The path must end in metadata.labels.KEY or metadata.annotations.KEY.
	const tailLength = 3
	if len(f.Path) < tailLength {
		return false
	}
	tail := f.Path[len(f.Path)-tailLength:]
	if tail[0] != "metadata" || slices.Contains(f.Path, "volumeClaimTemplates") {
		return false
	}

	key := f.Key()
	switch tail[1] {
	case "labels":
		return key == "helm.sh/chart" || key == "chart" || key == "app.kubernetes.io/version"
	case "annotations":
		return isChecksum(key, f.Before) || isChecksum(key, f.After)
	}
	return false
}

// isChecksum recognizes a checksum by Helm's conventional key prefix "checksum/". Under another key that mentions
// a checksum or a hash, the value must look like a digest, so the setting "hash-by: uri" does not count.
func isChecksum(key string, value any) bool {
	text, isText := value.(string)
	if !isText {
		return false
	}

	key = strings.ToLower(key)
	if strings.HasPrefix(key, "checksum/") {
		return true
	}

	isHexDigest := len(text) >= minDigestLength && strings.Trim(text, "0123456789abcdef") == ""
	if !isHexDigest && text != Random {
		return false
	}
	return strings.Contains(key, "checksum") || strings.Contains(key, "hash")
}

// MaskRandomValues takes two renders of an object from the same inputs, and returns the first with Random in place of
// each value or line that differs. This keeps a chart's random output from appearing as a change in a diff.
func MaskRandomValues(first, second map[string]any) map[string]any {
	masked := make(map[string]any, len(first))
	for key, value := range first {
		masked[key] = maskRandomValue(value, second[key])
	}
	return masked
}

func maskRandomValue(first, second any) any {
	if reflect.DeepEqual(first, second) {
		return first
	}

	switch first := first.(type) {
	case map[string]any:
		if secondMap, ok := second.(map[string]any); ok {
			return MaskRandomValues(first, secondMap)
		}
	case []any:
		if secondList, ok := second.([]any); ok && len(first) == len(secondList) {
			masked := make([]any, len(first))
			for i := range first {
				masked[i] = maskRandomValue(first[i], secondList[i])
			}
			return masked
		}
	case string:
		secondText, _ := second.(string)
		return maskRandomLines(first, secondText)
	}

	return Random
}

// maskRandomLines replaces each run of lines that only the first text has by one Random.
// For example, "port 80\nid 1" and "port 80\nid 2" give "port 80\n[random]".
func maskRandomLines(first, second string) string {
	secondLines := indexByValue(strings.Split(second, "\n"))

	lines := strings.Split(first, "\n")
	for i, line := range lines {
		if _, inBoth := secondLines[line]; !inBoth {
			lines[i] = Random
		}
	}

	lines = slices.CompactFunc(lines, func(a, b string) bool { return a == Random && b == Random })
	return strings.Join(lines, "\n")
}
