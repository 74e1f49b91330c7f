package templates

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

// yaml is toYaml. It gives an empty string for what has no YAML form, as in Helm.
func (e *Engine) yaml(value any) string {
	w := yamlWriter{library: &e.toYAML}
	if !w.collection(value, 0) {
		w.byLibrary(value, 0)
	}
	if w.err != nil {
		return ""
	}
	return string(bytes.TrimSuffix(w.out, []byte("\n")))
}

// yamlWriter writes what Helm's YAML library would. That goes through JSON and two passes of
// reflection, a third of a GitLab render. Here only nesting, words and whole numbers are written;
// the library gets each entry that needs any judgment.
type yamlWriter struct {
	library *memo
	out     []byte
	// afterDash says that the line has its indentation already.
	afterDash bool
	err       error
}

// maxIndent is where the library takes over, which notices a value that contains itself.
const maxIndent = 64

// collection writes a map or list that has entries. It reports false, with nothing written, for any other value.
func (w *yamlWriter) collection(value any, indent int) bool {
	if indent > maxIndent {
		return false
	}

	switch v := value.(type) {
	case map[string]any:
		keys := orderedWords(v)
		for i := 0; i < len(keys) && w.err == nil; i++ {
			w.entry(keys[i], v[keys[i]], indent)
		}
		return len(keys) > 0
	case []any:
		for i := 0; i < len(v) && w.err == nil; i++ {
			w.item(v[i], indent)
		}
		return len(v) > 0
	}

	return false
}

func (w *yamlWriter) entry(key string, value any, indent int) {
	start := len(w.out)
	afterDash := w.afterDash
	w.beginLine(indent)
	w.out = append(append(w.out, key...), ':')
	if text := plainScalar(value); text != "" {
		w.out = append(append(append(w.out, ' '), text...), '\n')
		return
	}

	w.out = append(w.out, '\n')
	below := indent + 2
	if _, isList := value.([]any); isList {
		below = indent
	}
	if !w.collection(value, below) {
		w.out = w.out[:start]
		w.afterDash = afterDash
		w.byLibrary(map[string]any{key: value}, indent)
	}
}

func (w *yamlWriter) item(value any, indent int) {
	start := len(w.out)
	afterDash := w.afterDash
	w.beginLine(indent)
	w.out = append(w.out, "- "...)
	if text := plainScalar(value); text != "" {
		w.out = append(append(w.out, text...), '\n')
		return
	}

	w.afterDash = true
	if !w.collection(value, indent+2) {
		w.out = w.out[:start]
		w.afterDash = afterDash
		w.byLibrary([]any{value}, indent)
	}
}

func (w *yamlWriter) beginLine(indent int) {
	for i := 0; i < indent && !w.afterDash; i++ {
		w.out = append(w.out, ' ')
	}
	w.afterDash = false
}

// byLibrary writes a value at an indentation. Where long texts are folded depends on that, so the
// value is put into as many maps.
func (w *yamlWriter) byLibrary(value any, indent int) {
	levels := indent / 2
	if _, isList := value.([]any); isList && indent > 0 {
		levels++ // A list is not indented below its key.
	}

	for range levels {
		value = map[string]any{"a": value}
	}

	text, err := json.Marshal(value)
	if err == nil {
		text, err = w.library.convert(text, yaml.JSONToYAML)
	}
	if err != nil {
		w.err = fmt.Errorf("write YAML: %w", err)
		return
	}

	for range levels {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}

	w.beginLine(indent)
	w.out = append(w.out, text[indent:]...)
}

// plainScalar returns the text of a value that has one short form, and else nothing.
func plainScalar(value any) string {
	switch v := value.(type) {
	case nil:
		return "null"
	case bool:
		return strconv.FormatBool(v)
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < 1e15 {
			return strconv.FormatInt(int64(v), 10)
		}
	case string:
		if v == "" {
			return `""`
		} else if isWord(v) {
			return v
		}
	case map[string]any:
		if v != nil && len(v) == 0 {
			return "{}"
		}
	case []any:
		if v != nil && len(v) == 0 {
			return "[]"
		}
	}

	return ""
}

// isWord reports whether a text needs no quotes, as a value and as a key.
func isWord(text string) bool {
	const maxKey = 128
	if text == "" || len(text) > maxKey || !isLetter(text[0]) {
		return false
	}
	for _, c := range []byte(text) {
		if !isLetter(c) && !isDigit(c) && c != '_' && c != '.' && c != '/' && c != '-' {
			return false
		}
	}
	return len(text) > len("false") ||
		!slices.Contains([]string{"y", "yes", "true", "on", "n", "no", "false", "off", "null"}, strings.ToLower(text))
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// orderedWords returns the keys of a map in the library's order, which has letters last. It is nil
// unless all are words, and no number decides their order.
func orderedWords(table map[string]any) []string {
	keys := make([]string, 0, len(table))
	for key := range table {
		if !isWord(key) {
			return nil
		}
		keys = append(keys, key)
	}

	byNumber := false
	slices.SortFunc(keys, func(a, b string) int {
		i := 0
		for i < min(len(a), len(b)) && a[i] == b[i] {
			i++
		}

		switch {
		case i == min(len(a), len(b)):
			return len(a) - len(b)
		case isLetter(a[i]) && !isLetter(b[i]):
			return 1
		case isLetter(b[i]) && !isLetter(a[i]):
			return -1
		}

		byNumber = byNumber || isDigit(a[i]) || isDigit(b[i])
		return cmp.Compare(a[i], b[i])
	})
	if byNumber {
		return nil
	}

	return keys
}
