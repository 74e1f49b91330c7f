package values

import (
	"strconv"
	"strings"
)

// PathOf converts a printed field such as "a.list[0]" back to the keys that lead to it in root.
// The path ends early at the first key that root does not have. It continues into a string that contains YAML.
func PathOf(root any, field string) Path {
	path, _, _ := followField(root, field)
	return path
}

// LookupField returns the value of a printed field such as "a.list[0]", and reports whether root has that field.
func LookupField(root any, field string) (any, bool) {
	_, value, found := followField(root, field)
	return value, found
}

// CutField splits the first key off a field as Path and Kubernetes print it: a.b, [0], ["a.b"] or [a.b].
//
// Kubernetes also prints keys that contain dots without brackets, so "b.c/d" can be one key or two.
// CutField chooses the longest key that exists in parent, or else the shortest possible key.
func CutField(parent any, field string) (key, rest string) {
	if afterBracket, ok := strings.CutPrefix(field, "["); ok {
		key, rest = cutBracketedKey(afterBracket)
		return key, strings.TrimPrefix(rest, ".")
	}

	for end := len(field); end > 0; {
		candidate := field[:end]
		lastSeparator := strings.LastIndexAny(candidate, ".[")

		_, exists := child(parent, candidate)
		if exists || lastSeparator < 0 {
			return candidate, strings.TrimPrefix(field[end:], ".")
		}
		end = lastSeparator
	}

	return field, ""
}

// cutBracketedKey splits the text after an opening bracket at its closing bracket. A quoted key may contain "]".
func cutBracketedKey(text string) (key, rest string) {
	quoted, err := strconv.QuotedPrefix(text)
	if err != nil { // The key is not quoted.
		key, rest, _ = strings.Cut(text, "]")
		return key, rest
	}

	key, _ = strconv.Unquote(quoted) // QuotedPrefix has validated it.
	return key, strings.TrimPrefix(text[len(quoted):], "]")
}

// followField returns the part of a field's path that exists in root, and the value if the whole field exists.
func followField(root any, field string) (path Path, value any, found bool) {
	value = root
	for field != "" {
		if text, ok := value.(string); ok {
			value = decodeEmbeddedYAML(text)
		}

		key, rest := CutField(value, field)
		value, found = child(value, key)
		if !found {
			return path, nil, false
		}

		path = append(path, key)
		field = rest
	}

	return path, value, true
}

// decodeEmbeddedYAML decodes a string as YAML. If that fails, it tries again without the actions of Go templates.
func decodeEmbeddedYAML(text string) map[string]any {
	tree, err := Decode([]byte(text))
	if err != nil {
		tree, _ = Decode(Untemplated([]byte(text))) // A text that is still unreadable simply has no fields.
	}
	return tree
}
