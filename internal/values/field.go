package values

import (
	"strconv"
	"strings"
)

// CutField splits the first key off a field as Path and Kubernetes print it: a.b, [0], ["a.b"] or
// [a.b]. Kubernetes also prints a key with dots as it is, so the longest key that the value has
// wins.
func CutField(value any, field string) (key, rest string) {
	if inside, ok := strings.CutPrefix(field, "["); ok {
		key, rest, _ = strings.Cut(inside, "]")
		if quoted, err := strconv.QuotedPrefix(inside); err == nil {
			key, _ = strconv.Unquote(quoted)
			rest = strings.TrimPrefix(inside[len(quoted):], "]")
		}
		return key, strings.TrimPrefix(rest, ".")
	}

	for end := len(field); end > 0; end = strings.LastIndexAny(field[:end], ".[") {
		if _, ok := child(value, field[:end]); ok || !strings.ContainsAny(field[:end], ".[") {
			return field[:end], strings.TrimPrefix(field[end:], ".")
		}
	}

	return field, ""
}

// PathOf returns the path of a field, as far as a value has it. It leads on into a string that holds YAML.
func PathOf(root any, field string) Path {
	path, _, _ := follow(root, field)
	return path
}

// LookupField returns the value at the end of PathOf, if that is the whole field.
func LookupField(root any, field string) (any, bool) {
	_, value, found := follow(root, field)
	return value, found
}

func follow(root any, field string) (path Path, value any, found bool) {
	for value = root; field != ""; {
		if text, ok := value.(string); ok {
			tree, err := Decode([]byte(text))
			if err != nil {
				tree, _ = Decode(Untemplated([]byte(text))) // What cannot be read has no fields.
			}
			value = tree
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
