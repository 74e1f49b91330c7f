package plan

import "github.com/portcullis-operator/portcullis/internal/values"

// Merged returns the effective values of the plan that the inputs would give. They are empty where
// they cannot be derived.
func (in Inputs) Merged() values.Effective {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return values.Merge()
	}
	return values.Merge(layers...)
}
