package render

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// valueSize is about what a value takes in memory besides its text: a field, an entry of a list, or a map.
const valueSize = 128

// withinSize refuses a release that would take too much memory in the process that applies it. The text of a release does
// not tell: a map of a few characters takes hundreds of bytes. The definitions of the chart are not applied.
func (r Result) withinSize(limit int) error {
	total, largest := 0, 0
	var name string
	for _, u := range r.WithHooks() {
		size := sizeOf(u.Object)
		total += size
		if size > largest {
			largest, name = size, object.RefOf(u).String()
		}
	}
	if total <= limit {
		return nil
	}
	return &Error{Kind: Limit, Text: fmt.Sprintf("the rendered objects take %s of memory, and at most %s are allowed; the largest is %s with %s",
		mebibytes(total), mebibytes(limit), name, mebibytes(largest))}
}

// Size estimates how many bytes of memory the objects, hooks and texts of a result take.
func (r Result) Size() int {
	size := len(r.Notes)
	for _, u := range r.WithHooks() {
		size += sizeOf(u.Object)
	}
	for _, w := range r.Warnings {
		size += valueSize + len(w.Text)
	}
	for _, key := range r.Lookups {
		size += valueSize + len(key.APIVersion) + len(key.Kind) + len(key.Namespace) + len(key.Name)
	}
	return size
}

func mebibytes(n int) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }

// sizeOf estimates how much memory a tree of values takes.
func sizeOf(v any) int {
	size := valueSize
	switch v := v.(type) {
	case string:
		size += len(v)
	case map[string]any:
		for key, value := range v {
			size += len(key) + sizeOf(value)
		}
	case []any:
		for _, value := range v {
			size += sizeOf(value)
		}
	}
	return size
}
