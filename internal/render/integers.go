package render

import (
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Integer is a chart value that must reach the templates as an int64, as a number from "helm --set" does.
// All other numbers are float64. The type shows in the output: a template prints the float 1000000 as 1e+06.
type Integer struct {
	// Path locates the number in the chart values.
	Path values.Path
	// Value is the exact number, which a float64 may have rounded.
	Value int64
}

// RestoreIn converts the float64 at i.Path in tree back to an int64.
// It does nothing unless the tree has a whole number at that path.
func (i Integer) RestoreIn(tree map[string]any) {
	number, isNumber := values.At(tree, i.Path...).(float64)
	if !isNumber {
		return
	}

	// A trial render or an earlier revision can have a different number at the path. That number is kept.
	integer := i.Value
	if number != float64(integer) {
		integer = int64(number)
	}

	isWhole := number == float64(integer)
	if !isWhole {
		return
	}

	parentPath := i.Path[:len(i.Path)-1]
	key := i.Path[len(i.Path)-1]
	switch parent := values.At(tree, parentPath...).(type) {
	case map[string]any:
		parent[key] = integer
	case []any:
		index, _ := strconv.Atoi(key) // The number was found at this index, so the index is valid.
		parent[index] = integer
	}
}
