package gitops

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A chart may render further resources from its values. A finding in such a resource should point to the value.
func TestSourceOfTracesARenderedFieldToTheValueItWasCopiedFrom(t *testing.T) {
	root := values.Merge(values.Tree(values.FreeForm, "root", parsed(`
count: 2
size: 1
apps:
  - {name: a, chartPath: charts/a, helmValues: {size: 1, parts: {front: {count: 2}}}}
  - {name: b, helmValues: {size: 1, count: 2}}
`).Object))
	rendered := parsed("{metadata: {name: a}, spec: {path: charts/a, values: '{count: 2, size: 1, repo: a}'}}")
	release := Release{written: Source{}.written}

	tests := []struct {
		name  string
		field string
		want  string
	}{
		{
			name:  "prefers the list item with the resource's name",
			field: "spec.values.size",
			want:  "root.apps[0].helmValues.size",
		},
		{
			name:  "prefers a top-level value to a nested one and to another item's",
			field: "spec.values.count",
			want:  "root.count",
		},
		{
			name:  "finds a value under another key",
			field: "spec.path",
			want:  "root.apps[0].chartPath",
		},
		{
			name:  "finds nothing for a field that was not copied",
			field: "spec.values.repo",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			origin := release.sourceOf(rendered, tt.field, root)

			if origin.Field != tt.want {
				t.Errorf("source = %q, want %q", origin.Field, tt.want)
			}
		})
	}
}
