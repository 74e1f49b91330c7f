package binding

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Values returns the parts of the chart's values that can set a kind, as dotted paths that spaces separate.
func (k Kind) Values() string { return rules()[k].values }

// ValuesBeside returns the part of Values that can take the effect from an edited value. A value that names a place
// decides by itself. A switch only selects a fallback: global.minio.enabled moves no images if registry.storage is set.
func (k Kind) ValuesBeside(edited values.Leaf) string {
	patterns := strings.Fields(k.Values())
	rank := slices.IndexFunc(patterns, func(pattern string) bool { return below(edited.Path, pattern) })
	_, isSwitch := edited.Value.(bool)

	switch {
	case edited.Path == nil || rank < 0:
		return k.Values()
	case isSwitch:
		return strings.Join(patterns[:rank], " ")
	}

	return ""
}
