package diff_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// Index.Touches is a faster form of Touches, which reports whether changed fields affect a path.
func TestIndexAgreesWithTouchesForEveryPairOfChangedFields(t *testing.T) {
	// These include parents, children, list items, and names that merely share a prefix.
	paths := []string{"", "a", "ab", "a.b", "a.bc", "a.b.c", "a[name=b]", "a[name=b].c", "b"}

	for _, first := range paths {
		for _, second := range paths {
			changed := []diff.Field{{Name: first}, {Name: second}}
			index := diff.NewIndex(changed)

			for _, path := range paths {
				if got, want := index.Touches(path), diff.Touches(changed, path); got != want {
					t.Errorf("index of %q and %q: Touches(%q) = %t, want %t", first, second, path, got, want)
				}
			}
		}
	}
}
