package chartcheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// writtenValue is a value, or a part of one, that a person wrote.
type writtenValue struct {
	// unit is what a trial removes: the value or the list that it is in, with the maps that hold nothing else.
	path, unit    values.Path
	value, parent any
	// group marks a map outside lists. Its entries are values of their own.
	group bool
}

func writtenValues(effective values.Effective) []writtenValue {
	var out []writtenValue
	var visit func(w writtenValue, inList bool)
	visit = func(w writtenValue, inList bool) {
		table, _ := w.value.(map[string]any)
		list, _ := w.value.([]any)
		if !inList {
			w.group = len(table) > 0
			if w.unit == nil {
				w.unit = w.path
			}
			if !w.group && effective.Origin(w.path).Field == "" {
				return
			}
		}

		isWritten := !w.group || effective.Origin(w.path).Field != ""
		if len(w.path) > 0 && isWritten {
			out = append(out, w)
		}
		if w.group && len(table) > 1 {
			w.unit = nil
		}

		for _, key := range slices.Sorted(maps.Keys(table)) {
			visit(writtenValue{
				path:   append(slices.Clip(w.path), key),
				unit:   w.unit,
				value:  table[key],
				parent: w.value,
			}, inList)
		}

		for i, item := range list {
			visit(writtenValue{
				path:   append(slices.Clip(w.path), strconv.Itoa(i)),
				unit:   w.unit,
				value:  item,
				parent: w.value,
			}, true)
		}
	}
	visit(writtenValue{value: effective.Values()}, false)
	return out
}

// suspect is a written value with its likeness to a symptom.
type suspect struct {
	path, unit values.Path
	score      int
	// copied says that the field holds the value, and distinctive that this is no coincidence.
	copied, distinctive bool
}

// evidence is what a symptom shows of its cause.
type evidence struct {
	// path and value are those of the field, or of its closest existing parent.
	path          values.Path
	value, parent any
	// words are the field, the object's name and the hint, in lower case.
	words string
}

// rank returns one suspect per removable value, the likeliest first.
func rank(written []writtenValue, s Symptom) []suspect {
	value, depth := values.Nearest(s.Object.Object, s.Field)
	e := evidence{path: s.Field[:depth], value: value}
	e.parent, _ = values.Nearest(s.Object.Object, s.Field[:max(0, depth-1)])
	e.words = strings.ToLower(
		strings.Join(slices.Concat(s.Field, []string{s.Object.GetKind(), s.Object.GetName(), s.Hint}), " "),
	)
	var out []suspect
	for _, w := range written {
		if table, ok := w.value.(map[string]any); ok && table["kind"] == s.Object.GetKind() {
			name, _ := values.Nearest(table, values.Path{"metadata", "name"})
			if name == any(s.Object.GetName()) { // The values hold the whole object.
				_, written := values.Nearest(table, s.Field)
				return []suspect{{path: slices.Concat(w.path, s.Field[:written]), distinctive: true}}
			}
		}

		next := e.weigh(w)
		switch last := len(out) - 1; {
		case w.group && !next.copied:
		case last < 0 || !slices.Equal(out[last].unit, w.unit):
			out = append(out, next)
		case next.score >= out[last].score && next.copied,
			next.score > out[last].score: // Of two equal items the second is the duplicate.
			out[last] = next
		}
	}

	slices.SortStableFunc(out, func(a, b suspect) int { return cmp.Compare(b.score, a.score) })
	return out
}

func (e evidence) weigh(w writtenValue) suspect {
	s := suspect{path: w.path, unit: w.unit}
	key := w.path[len(w.path)-1]
	shared := sharedSuffix(w.path, e.path)
	text := scalarText(w.value)
	rendered := scalarText(e.value)
	_, isString := w.value.(string)
	_, isSwitch := w.value.(bool)
	isCommonSwitch := isSwitch && key == "enabled" && shared <= 1
	isText := text != "" && !isSwitch
	switch {
	case alike(w.value, e.value) && !isCommonSwitch:
		s.score = 40
		s.copied = true
		isWord := isString && len(text) > 3 && !strings.ContainsAny(text[:1], "0123456789")
		isNamedCollection := shared > 0 && !w.group && entries(w.value) > 0
		s.distinctive = isWord || isNamedCollection
		if entries(w.parent) <= maxSiblings && alike(w.parent, e.parent) {
			s.score += 10
		}
	case len(text) > 2 && !isSwitch && strings.Contains(rendered, text):
		s.score = 20 + 15*len(text)/len(rendered)
		s.copied = true
	case len(key) > 2 && key == rendered: // A key becomes a name.
		s.score = 30
		s.copied = true
	case isText && holds(e.value, text), isText && holds(e.parent, text):
		s.score = 3
	case w.value == nil || w.value == "":
		s.score = 4
	case key == "enabled" || key == "create" || key == "install": // Without it the whole object is gone, whatever is wrong in it.
		s.score = -20
	}

	s.score += 2 * shared
	for _, part := range w.path {
		if len(part) > 2 && strings.Contains(e.words, strings.TrimSuffix(strings.ToLower(part), "s")) {
			s.score += 2
		}
	}

	return s
}

// sharedSuffix counts the last keys that two paths have in common. Any list index matches any other.
func sharedSuffix(a, b values.Path) int {
	n := 0
	for n < min(len(a), len(b)) && strings.Trim(a[len(a)-1-n], "0123456789") == strings.Trim(b[len(b)-1-n], "0123456789") {
		n++
	}
	return n
}

// alike compares values as templates pass them on, where 80 and "80" are the same.
func alike(a, b any) bool {
	switch v := a.(type) {
	case map[string]any:
		other, ok := b.(map[string]any)
		return ok && maps.EqualFunc(v, other, alike)
	case []any:
		other, ok := b.([]any)
		return ok && slices.EqualFunc(v, other, alike)
	}
	if a == b {
		return true
	}
	return scalarText(a) != "" && scalarText(a) == scalarText(b)
}

func scalarText(value any) string {
	switch v := value.(type) {
	case nil, map[string]any, []any:
		return ""
	case string:
		return v
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// maxSiblings bounds the maps and lists that are searched once for each written value.
const maxSiblings = 64

func entries(value any) int {
	table, _ := value.(map[string]any)
	list, _ := value.([]any)
	return len(table) + len(list)
}

// holds reports whether a map has an entry with the given text.
func holds(value any, text string) bool {
	table, _ := value.(map[string]any)
	if len(table) > maxSiblings {
		return false
	}
	for _, entry := range table {
		if scalarText(entry) == text {
			return true
		}
	}
	return false
}
