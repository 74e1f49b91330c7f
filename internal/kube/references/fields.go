package references

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The tables of this package describe objects with three kinds of expression, which this file evaluates:
//
//	field path   spec.tls[].secretName       visitField, findScalars
//	condition    spec.createNamespace=true   meetsAnyCondition
//	template     {metadata.name}-app         expandTemplate

// maxExpandedNames limits the results of one template, since the lengths of several lists in it multiply.
const maxExpandedNames = 1000

// Field is a string or a number in an object, with its location.
type Field struct {
	Value string
	Path  values.Path
}

// visitField calls visit for each non-nil value at fieldPath below root. The visited paths start with rootPath.
// In "spec.tls[].secretName", [] stands for every item of a list or a map. An empty fieldPath selects root itself.
func visitField(root any, rootPath values.Path, fieldPath string, visit func(values.Path, any)) {
	if root == nil {
		return
	}

	fieldPath = strings.TrimPrefix(fieldPath, ".")
	if fieldPath == "" {
		visit(rootPath, root)
		return
	}

	entries, _ := root.(map[string]any)
	if rest, isWildcard := strings.CutPrefix(fieldPath, "[]"); isWildcard {
		items, _ := root.([]any)
		for i, item := range items {
			visitField(item, childPath(rootPath, strconv.Itoa(i)), rest, visit)
		}
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			visitField(entries[key], childPath(rootPath, key), rest, visit)
		}
		return
	}

	key, rest := cutFirstKey(fieldPath)
	if child := entries[key]; child != nil {
		visitField(child, childPath(rootPath, key), rest, visit)
	}
}

// cutFirstKey splits a field path after its first key.
// A key that contains dots is written in brackets, as in "[cert-manager.io/issuer]".
func cutFirstKey(fieldPath string) (key, rest string) {
	if inside, isBracketed := strings.CutPrefix(fieldPath, "["); isBracketed {
		key, rest, _ = strings.Cut(inside, "]")
		return key, rest
	}
	if end := strings.IndexAny(fieldPath, ".["); end >= 0 {
		return fieldPath[:end], fieldPath[end:]
	}
	return fieldPath, ""
}

// childPath appends a key to a copy of the path, so that visitors can keep the result.
func childPath(parent values.Path, key string) values.Path {
	return append(slices.Clip(parent), key)
}

// findScalars returns the numbers and non-empty strings at a field path.
// Among alternatives such as "port.number|port.name", the first path that has a value wins.
func findScalars(root any, rootPath values.Path, alternatives string) []Field {
	var scalars []Field
	for fieldPath := range strings.SplitSeq(alternatives, "|") {
		if fieldPath == "" || len(scalars) > 0 {
			break
		}

		visitField(root, rootPath, fieldPath, func(path values.Path, value any) {
			if text := ScalarText(value); text != "" {
				scalars = append(scalars, Field{Value: text, Path: path})
			}
		})
	}
	return scalars
}

// firstScalar returns the first result of findScalars, or the zero Field.
func firstScalar(root any, rootPath values.Path, alternatives string) Field {
	if scalars := findScalars(root, rootPath, alternatives); len(scalars) > 0 {
		return scalars[0]
	}
	return Field{}
}

// ScalarText formats a string or a number. It returns "" for any other value.
func ScalarText(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case int64:
		return strconv.FormatInt(v, 10)
	case int:
		return strconv.Itoa(v)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return ""
}

// meetsAnyCondition reports whether a manifest meets one of the conditions, which are separated by "|".
// "spec.createNamespace=true" compares a field with a value. "spec.dataFrom" only requires the field to be set,
// and not to an empty map or list.
func meetsAnyCondition(manifest map[string]any, conditions string) bool {
	isMet := false
	for condition := range strings.SplitSeq(conditions, "|") {
		fieldPath, wanted, isComparison := strings.Cut(condition, "=")
		if fieldPath == "" {
			continue
		}

		visitField(manifest, nil, fieldPath, func(_ values.Path, value any) {
			if isComparison {
				isMet = isMet || equalsText(value, wanted)
			} else {
				isMet = isMet || !isEmptyCollection(value)
			}
		})
	}

	return isMet
}

// equalsText reports whether a value is a string or a boolean that is written as text.
func equalsText(value any, text string) bool {
	if flag, ok := value.(bool); ok {
		return strconv.FormatBool(flag) == text
	}
	return value == text
}

func isEmptyCollection(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return false
}

// expandTemplate replaces each {field} in a template, once for every value that the field has in the manifest.
// With the users a and b, "{spec.users[].name}-login" gives "a-login" and "b-login". An unset field gives no result.
func expandTemplate(manifest map[string]any, template string) []string {
	prefix, rest, hasField := strings.Cut(template, "{")
	if !hasField {
		return []string{template}
	}

	fieldPath, rest, _ := strings.Cut(rest, "}")
	suffixes := expandTemplate(manifest, rest)

	var names []string
	for _, field := range findScalars(manifest, nil, fieldPath) {
		for _, suffix := range suffixes {
			if len(names) == maxExpandedNames {
				return names
			}
			names = append(names, prefix+field.Value+suffix)
		}
	}
	return names
}
