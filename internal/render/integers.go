package render

import (
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Integer is a number that "helm --set" gives to the templates as an int64. Any other number is a
// float64, which they print as 1e+06.
type Integer struct {
	Path  values.Path
	Value int64
}

// RestoreIn gives the number its type in a tree of values, unless the tree has something else than
// a whole number there.
func (i Integer) RestoreIn(tree map[string]any) {
	found, _ := values.Lookup(tree, i.Path)
	number, isNumber := found.(float64)
	if number != float64(i.Value) { // A trial or an earlier revision has another value.
		i.Value = int64(number)
	}
	if !isNumber || number != float64(i.Value) {
		return
	}

	last := len(i.Path) - 1
	parent, _ := values.Lookup(tree, i.Path[:last])
	switch parent := parent.(type) {
	case map[string]any:
		parent[i.Path[last]] = i.Value
	case []any:
		index, _ := strconv.Atoi(i.Path[last]) // Lookup has found the item.
		parent[index] = i.Value
	}
}
