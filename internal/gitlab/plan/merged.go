package plan

import "github.com/portcullis-operator/portcullis/internal/values"

// Merged returns the resource's merged chart values without validating them or composing a whole plan.
// The values are empty if they cannot be derived from the spec; Compose reports that error.
func (in Inputs) Merged() values.Effective {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return values.Merge()
	}
	return values.Merge(layers...)
}
