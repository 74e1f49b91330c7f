package binding

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Values returns the parts of the chart's values that can set a kind, as dotted paths.
func (k Kind) Values() []string { return strings.Fields(rules()[k].values) }

// ValuesBeside returns those of Values that can cancel the effect of an edited value.
// Nothing cancels a value that names a place, such as a bucket. A switch is canceled by the values listed before it:
// global.minio.enabled moves no images if registry.storage is set.
func (k Kind) ValuesBeside(edited values.Leaf) []string {
	patterns := k.Values()
	rank := slices.IndexFunc(patterns, func(pattern string) bool { return below(edited.Path, pattern) })
	_, isSwitch := edited.Value.(bool)

	switch {
	case edited.Path == nil || rank < 0:
		return patterns
	case isSwitch:
		return patterns[:rank]
	}

	return nil
}
