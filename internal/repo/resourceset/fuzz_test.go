package resourceset_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/resourceset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const staticProvider = `
kind: ResourceSetInputProvider
metadata: {name: p, labels: {a: b}}
spec: {type: Static, defaultValues: {id: x}}
`

const setWithInlineInputs = `
metadata: {name: s}
spec:
  inputs: [{id: a}, {id: b}]
  resources: [{kind: A, metadata: {name: '<< inputs.id | slugify >>'}}]
`

const setWithPermutedProviders = `
metadata: {name: s}
spec:
  inputStrategy: {name: Permute}
  inputs: [{id: a}]
  inputsFrom: [{name: p}, {selector: {matchLabels: {a: b}}}]
  steps:
    - resourcesTemplate: "<< range until 2 >>\n---\nkind: A\nspec: << toYaml inputs | nindent 2 >><< end >>"
`

// FuzzExpand checks that no input makes the expansion panic, change that input, or return an incomplete object.
func FuzzExpand(f *testing.F) {
	f.Add([]byte(setWithInlineInputs), []byte(staticProvider))
	f.Add([]byte(setWithPermutedProviders), []byte(staticProvider))

	f.Fuzz(func(t *testing.T, setText, providerText []byte) {
		set, err := values.Decode(setText)
		if err != nil {
			return
		}
		provider, _ := values.Decode(providerText) // An unreadable provider is worth passing on too.
		setDigest, providerDigest := values.Digest(set), values.Digest(provider)

		got := resourceset.Expand(set, []map[string]any{provider})

		if values.Digest(set) != setDigest {
			t.Errorf("Expand() changed the ResourceSet to %v", set)
		}
		if values.Digest(provider) != providerDigest {
			t.Errorf("Expand() changed the provider to %v", provider)
		}
		for _, object := range got.Objects {
			if object.Content == nil {
				t.Errorf("object = %+v, want it to have content", object)
			}
			if len(object.Field) == 0 {
				t.Errorf("object = %+v, want it to name the field that it comes from", object)
			}
		}
	})
}
