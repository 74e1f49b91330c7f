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

const (
	// indentStep is the number of spaces for each level of nesting.
	indentStep = 2
	// maxIndent is the indentation beyond which the library takes over, since it detects a value that contains itself.
	maxIndent = 64
	// maxWordLength is the longest key that the library writes in the simple form "key: value".
	maxWordLength = 128
	// plainIntegerLimit bounds the whole numbers that are written directly. A float64 holds all of them exactly.
	plainIntegerLimit = 1e15
)

// toYAML implements the template function toYaml. As in Helm, a value that cannot be marshaled yields "".
func (e *Engine) toYAML(value any) string {
	w := yamlWriter{cache: &e.toYAMLCache}
	if !w.tryWriteCollection(value, 0) {
		w.writeWithLibrary(value, 0)
	}
	if w.err != nil {
		return ""
	}
	return string(bytes.TrimSuffix(w.buf, []byte("\n")))
}

// yamlWriter produces the same bytes as Helm's YAML library, but faster. The library goes through JSON and two
// passes of reflection, which takes a third of the time of a GitLab render.
//
// The writer handles only the simple cases: nesting, plain words and whole numbers. It passes every other entry
// to the library, such as a string that may need quoting or folding.
type yamlWriter struct {
	// cache holds earlier results of the library.
	cache *conversionCache
	buf   []byte
	// afterDash means that the current line ends in the "- " of a list item, and needs no more indentation.
	afterDash bool
	// err is the first error. Writing stops once it is set.
	err error
}

// tryWriteCollection writes a non-empty map or list. It writes nothing and returns false for any other value, and
// for a collection that must be left to the library.
func (w *yamlWriter) tryWriteCollection(value any, indent int) bool {
	if indent > maxIndent {
		return false
	}

	switch v := value.(type) {
	case map[string]any:
		keys := sortPlainKeys(v)
		for i := 0; i < len(keys) && w.err == nil; i++ {
			w.writeMapEntry(keys[i], v[keys[i]], indent)
		}
		return len(keys) > 0
	case []any:
		for i := 0; i < len(v) && w.err == nil; i++ {
			w.writeListItem(v[i], indent)
		}
		return len(v) > 0
	}

	return false
}

func (w *yamlWriter) writeMapEntry(key string, value any, indent int) {
	start := w.position()
	w.writeIndent(indent)
	w.write(key)
	w.write(":")

	if scalar := formatPlainScalar(value); scalar != "" {
		w.write(" ")
		w.write(scalar)
		w.write("\n")
		return
	}

	valueIndent := indent + indentStep
	if _, isList := value.([]any); isList {
		valueIndent = indent // The library does not indent a list below its key.
	}

	w.write("\n")
	if !w.tryWriteCollection(value, valueIndent) {
		w.rewind(start)
		w.writeWithLibrary(map[string]any{key: value}, indent)
	}
}

func (w *yamlWriter) writeListItem(value any, indent int) {
	start := w.position()
	w.writeIndent(indent)
	w.write("- ")

	if scalar := formatPlainScalar(value); scalar != "" {
		w.write(scalar)
		w.write("\n")
		return
	}

	w.afterDash = true
	if !w.tryWriteCollection(value, indent+indentStep) {
		w.rewind(start)
		w.writeWithLibrary([]any{value}, indent)
	}
}

// writeWithLibrary has the YAML library write a value. The library folds long strings by column, so the value is
// wrapped in dummy maps until it has the right indentation. The lines of those maps are removed afterwards.
func (w *yamlWriter) writeWithLibrary(value any, indent int) {
	wrappers := indent / indentStep
	if _, isList := value.([]any); isList && indent > 0 {
		wrappers++ // The library does not indent a list below its key.
	}
	for range wrappers {
		value = map[string]any{"a": value}
	}

	jsonText, err := json.Marshal(value)
	if err != nil {
		w.err = fmt.Errorf("write YAML: %w", err)
		return
	}
	yamlText, err := w.cache.convert(jsonText, yaml.JSONToYAML)
	if err != nil {
		w.err = fmt.Errorf("write YAML: %w", err)
		return
	}

	for range wrappers {
		_, yamlText, _ = bytes.Cut(yamlText, []byte("\n"))
	}
	w.writeIndent(indent)
	w.buf = append(w.buf, yamlText[indent:]...)
}

func (w *yamlWriter) writeIndent(indent int) {
	if w.afterDash {
		w.afterDash = false
		return
	}
	for range indent {
		w.buf = append(w.buf, ' ')
	}
}

func (w *yamlWriter) write(text string) {
	w.buf = append(w.buf, text...)
}

// writerPosition is a state that the writer returns to when an entry turns out to need the library.
type writerPosition struct {
	length    int
	afterDash bool
}

func (w *yamlWriter) position() writerPosition {
	return writerPosition{length: len(w.buf), afterDash: w.afterDash}
}

func (w *yamlWriter) rewind(position writerPosition) {
	w.buf = w.buf[:position.length]
	w.afterDash = position.afterDash
}

// formatPlainScalar returns the YAML of a value that has one short form, such as true, -3 or {}.
// It returns an empty string for all other values.
func formatPlainScalar(value any) string {
	switch v := value.(type) {
	case nil:
		return "null"
	case bool:
		return strconv.FormatBool(v)
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < plainIntegerLimit {
			return strconv.FormatInt(int64(v), 10)
		}
	case string:
		if v == "" {
			return `""`
		}
		if isPlainWord(v) {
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

// isPlainWord reports whether a text certainly needs no quotes, either as a value or as a key.
func isPlainWord(text string) bool {
	if text == "" || len(text) > maxWordLength || !isLetter(text[0]) {
		return false
	}

	for _, c := range []byte(text) {
		isAllowed := isLetter(c) || isDigit(c) || c == '_' || c == '.' || c == '/' || c == '-'
		if !isAllowed {
			return false
		}
	}

	return !isYAMLKeyword(text)
}

// isYAMLKeyword reports whether YAML 1.1 may read an unquoted word as a boolean or as null, like "No".
func isYAMLKeyword(word string) bool {
	const longestKeyword = len("false")
	if len(word) > longestKeyword {
		return false
	}

	switch strings.ToLower(word) {
	case "y", "yes", "true", "on", "n", "no", "false", "off", "null":
		return true
	}
	return false
}

// sortPlainKeys returns the keys of a map in the library's order. It returns nil if the map must be left to the
// library, because a key is not a plain word or because the order depends on numbers inside the keys.
func sortPlainKeys(dict map[string]any) []string {
	keys := make([]string, 0, len(dict))
	for key := range dict {
		if !isPlainWord(key) {
			return nil
		}
		keys = append(keys, key)
	}

	needsNumericOrder := false
	slices.SortFunc(keys, func(a, b string) int {
		order, decidedByDigit := compareKeys(a, b)
		needsNumericOrder = needsNumericOrder || decidedByDigit
		return order
	})
	if needsNumericOrder {
		return nil
	}

	return keys
}

// compareKeys orders two keys by their first differing byte. As in the library, letters follow all other bytes.
// If a digit decides, the order is unreliable, because the library compares whole numbers.
func compareKeys(a, b string) (order int, decidedByDigit bool) {
	for i := range min(len(a), len(b)) {
		switch {
		case a[i] == b[i]:
			continue
		case isLetter(a[i]) && !isLetter(b[i]):
			return 1, false
		case isLetter(b[i]) && !isLetter(a[i]):
			return -1, false
		default:
			return cmp.Compare(a[i], b[i]), isDigit(a[i]) || isDigit(b[i])
		}
	}
	return len(a) - len(b), false
}

func isLetter(c byte) bool { return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
