package gitops

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheValueThatARenderedFieldWasCopiedFrom(t *testing.T) {
	root := values.Merge(values.Tree(values.FreeForm, "root", parsed(`
count: 2
size: 1
apps:
  - {name: a, chartPath: charts/a, helmValues: {size: 1, parts: {front: {count: 2}}}}
  - {name: b, helmValues: {size: 1, count: 2}}
`).Object))
	rendered := parsed("{metadata: {name: a}, spec: {path: charts/a, values: '{count: 2, size: 1, repo: a}'}}")
	for field, want := range map[string]string{
		"spec.values.size": "root.apps[0].helmValues.size", "spec.values.count": "root.count", "spec.path": "root.apps[0].chartPath", "spec.values.repo": "",
	} {
		if got := (Release{written: Source{}.written}).sourceOf(rendered, field, root).Field; got != want {
			t.Errorf("%s: %q, want %q", field, got, want)
		}
	}
}
