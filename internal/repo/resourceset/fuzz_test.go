package resourceset_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/resourceset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// FuzzExpand: no ResourceSet or provider makes the expansion panic or change its input.
func FuzzExpand(f *testing.F) {
	provider := []byte("{kind: ResourceSetInputProvider, metadata: {name: p, labels: {a: b}}, spec: {type: Static, defaultValues: {id: x}}}")
	f.Add([]byte(`{metadata: {name: s}, spec: {inputs: [{id: a}, {id: b}], resources: [{kind: A, metadata: {name: '<< inputs.id | slugify >>'}}]}}`), provider)
	f.Add([]byte(`{metadata: {name: s}, spec: {inputStrategy: {name: Permute}, inputs: [{id: a}], inputsFrom: [{name: p}, {selector: {matchLabels: {a: b}}}],
  steps: [{resourcesTemplate: "<< range until 2 >>\n---\nkind: A\nspec: << toYaml inputs | nindent 2 >><< end >>"}]}}`), provider)
	f.Fuzz(func(t *testing.T, setText, providerText []byte) {
		set, err := values.Decode(setText)
		if err != nil {
			return
		}
		provider, _ := values.Decode(providerText)
		before := values.Digest(set) + values.Digest(provider)
		got := resourceset.Expand(set, []map[string]any{provider})
		if values.Digest(set)+values.Digest(provider) != before {
			t.Error("the input was changed")
		}
		for _, object := range got.Objects {
			if object.Content == nil || len(object.Field) == 0 {
				t.Errorf("incomplete object %v", object)
			}
		}
	})
}
