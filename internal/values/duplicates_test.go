package values_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestDuplicates(t *testing.T) {
	deep := "a: " + strings.Repeat("{b: ", 2000) + "{c: 1, c: 2}" + strings.Repeat("}", 2000) + "\na: 1"
	for text, want := range map[string]int{
		"a: [{b: 1, b: 2}]\na: 3": 2, "a: 1\n---\na: 2": 0, "a: &x {b: 1}\nc: {<<: *x, b: 2}": 0,
		strings.Repeat("a: 1\n", 5000): 100, deep: 1,
	} {
		if got := values.Duplicates([]byte(text)); len(got) != want {
			t.Errorf("%.40q: got %d, want %d", text, len(got), want)
		}
	}
}
