package references

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Field is a scalar of an object with its place.
type Field struct {
	Value string
	Path  values.Path
}

// each visits the values at a field such as a.b[].c or a[b.c/d]. The empty field is the value itself.
func each(value any, at values.Path, field string, visit func(values.Path, any)) {
	field = strings.TrimPrefix(field, ".")
	if value == nil {
		return
	}
	if field == "" {
		visit(at, value)
		return
	}

	table, _ := value.(map[string]any)
	if rest, all := strings.CutPrefix(field, "[]"); all {
		list, _ := value.([]any)
		for i, item := range list {
			each(item, append(slices.Clip(at), strconv.Itoa(i)), rest, visit)
		}
		for _, key := range slices.Sorted(maps.Keys(table)) {
			each(table[key], append(slices.Clip(at), key), rest, visit)
		}
		return
	}

	key := field
	rest := ""
	if inside, bracketed := strings.CutPrefix(field, "["); bracketed {
		key, rest, _ = strings.Cut(inside, "]")
	} else if end := strings.IndexAny(field, ".["); end >= 0 {
		key = field[:end]
		rest = field[end:]
	}
	if below := table[key]; below != nil {
		each(below, append(slices.Clip(at), key), rest, visit)
	}
}

// scalars returns the strings and numbers at the first of some fields, separated by |, that has any.
func scalars(value any, at values.Path, fields string) []Field {
	var out []Field
	for field := range strings.SplitSeq(fields, "|") {
		if field == "" || len(out) > 0 {
			break
		}
		each(value, at, field, func(path values.Path, found any) {
			if text := Text(found); text != "" {
				out = append(out, Field{text, path})
			}
		})
	}
	return out
}

func firstScalar(value any, at values.Path, fields string) Field {
	if found := scalars(value, at, fields); len(found) > 0 {
		return found[0]
	}
	return Field{}
}

// Text returns a string or a number as text, and nothing for any other value.
func Text(value any) string {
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

// holds reports whether one of some conditions, separated by |, is true: a field that is set and
// not empty, or field=value.
func holds(object map[string]any, conditions string) bool {
	found := false
	for condition := range strings.SplitSeq(conditions, "|") {
		field, want, compared := strings.Cut(condition, "=")
		if field == "" {
			continue
		}
		each(object, nil, field, func(_ values.Path, value any) {
			table, isMap := value.(map[string]any)
			list, isList := value.([]any)
			empty := (isMap || isList) && len(table)+len(list) == 0
			if flag, ok := value.(bool); ok {
				value = strconv.FormatBool(flag)
			}
			found = found || (compared && value == want) || (!compared && !empty)
		})
	}

	return found
}

// maxNames bounds the names that one template gives: several lists in it multiply.
const maxNames = 1000

// expand returns a template with each {field} replaced, once for every value of the field. A field
// without a value gives no result.
func expand(object map[string]any, template string) []string {
	before, rest, found := strings.Cut(template, "{")
	if !found {
		return []string{template}
	}
	fields, rest, _ := strings.Cut(rest, "}")
	var out []string
	ends := expand(object, rest)
	for _, field := range scalars(object, nil, fields) {
		for _, end := range ends[:min(len(ends), maxNames-len(out))] {
			out = append(out, before+field.Value+end)
		}
	}
	return out
}
