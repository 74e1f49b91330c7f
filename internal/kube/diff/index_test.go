package diff_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

func TestIndexAgreesWithTouches(t *testing.T) {
	names := []string{"", "a", "ab", "a.b", "a.bc", "a.b.c", "a[name=b]", "a[name=b].c", "b"}
	for _, first := range names {
		for _, second := range names {
			fields := []diff.Field{{Name: first}, {Name: second}}
			for _, name := range names {
				if got := diff.NewIndex(fields).Touches(name); got != diff.Touches(fields, name) {
					t.Errorf("%q and %q touch %q: %t", first, second, name, got)
				}
			}
		}
	}
}
