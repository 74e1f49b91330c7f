package values

import (
	"encoding/json"
	"fmt"
)

const (
	// NestingLimit is how many maps and lists may lie inside each other.
	NestingLimit = 100
	// CountLimit is how many values a resource may give its chart, maps, lists and what is in them. The largest charts
	// have some thousand.
	CountLimit = 50_000
	// TextLimit is how many bytes all keys and texts of these values may have.
	TextLimit = 4 << 20
	// PathLimit is how many characters the keys that lead to one value may have together.
	PathLimit = 1024
)

// SizeError says that there are more values than CountLimit or TextLimit allow.
type SizeError struct{}

// Error returns a sentence without a subject, to be put behind a field.
func (*SizeError) Error() string {
	return fmt.Sprintf("is too large: all chart values of a resource together may have at most %d keys and list items and %d MiB of text, "+
		"with YAML aliases expanded", CountLimit, TextLimit>>20)
}

// PathError says that the keys that lead to a value are longer than PathLimit.
type PathError struct{}

// Error returns a sentence without a subject, to be put behind a field.
func (*PathError) Error() string {
	return fmt.Sprintf("has a value whose keys are longer than %d characters together; use shorter keys", PathLimit)
}

// Budget bounds the values of one resource over all documents they are read from. The zero value is unspent.
type Budget struct{ spent extent }

// Decode is the package's Decode within the budget. Once that is spent no further document is parsed, and each gives a
// *SizeError.
func (b *Budget) Decode(text []byte) (map[string]any, error) {
	if b.spent.tooLarge() {
		return nil, &SizeError{}
	}
	b.spent.bytes += len(text)
	if b.spent.tooLarge() {
		return nil, &SizeError{}
	}
	data, err := YAMLToJSON(text)
	if err != nil {
		return nil, yamlSyntax(text, err)
	}
	var value any
	if err := json.Unmarshal(data, &value); err != nil {
		return nil, yamlSyntax(text, err)
	}
	return b.take(value, len(text))
}

// take counts a decoded document, whose text is counted already.
func (b *Budget) take(value any, text int) (map[string]any, error) {
	held := extentOf(value)
	held.bytes = max(0, held.bytes-text)
	b.spent.add(held)
	if b.spent.tooLarge() {
		return nil, &SizeError{}
	}
	return asTree(value)
}

// Count returns how many values a tree has, maps, lists and what is in them.
func Count(tree any) int { return extentOf(tree).values }

// extent is how much something holds: values of any kind, and bytes of keys and texts.
type extent struct{ values, bytes int }

func (e *extent) add(more extent) {
	e.values += more.values
	e.bytes += more.bytes
}

func (e extent) exceeds(limit extent) bool { return e.values > limit.values || e.bytes > limit.bytes }

func (e extent) tooLarge() bool { return e.exceeds(extent{CountLimit, TextLimit}) }

// extentOf measures a tree as any of the decoders returns it.
func extentOf(value any) extent {
	e := extent{values: 1}
	switch v := value.(type) {
	case string:
		e.bytes = len(v)
	case []any:
		for _, child := range v {
			e.add(extentOf(child))
		}
	case map[string]any:
		for key, child := range v {
			e.bytes += len(key)
			e.add(extentOf(child))
		}
	case map[any]any:
		for key, child := range v {
			e.add(extentOf(key))
			e.add(extentOf(child))
		}
	}
	return e
}

// keysTooLong reports whether the keys that lead to a value have more characters together than are left.
func keysTooLong(value any, left int) bool {
	switch v := value.(type) {
	case map[string]any:
		for key, child := range v {
			if len(key) > left || keysTooLong(child, left-len(key)) {
				return true
			}
		}
	case []any:
		for _, child := range v {
			if keysTooLong(child, left) {
				return true
			}
		}
	}
	return false
}
