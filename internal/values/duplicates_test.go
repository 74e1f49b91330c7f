package values_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestDuplicatesFindsKeysThatAreRepeatedInOneMap(t *testing.T) {
	deeplyNestedDuplicate := strings.Repeat("{b: ", 2000) + "{c: 1, c: 2}" + strings.Repeat("}", 2000)

	tests := []struct {
		name      string
		yaml      string
		wantCount int
	}{
		{
			name:      "finds a key at the top and one inside a list",
			yaml:      "a: [{b: 1, b: 2}]\na: 3",
			wantCount: 2,
		},
		{
			name: "allows the same key in two documents",
			yaml: "a: 1\n---\na: 2",
		},
		{
			name: "allows a key that overrides a merged one",
			yaml: "a: &x {b: 1}\nc: {<<: *x, b: 2}",
		},
		{
			name:      "stops after 100 duplicates",
			yaml:      strings.Repeat("a: 1\n", 5000),
			wantCount: 100,
		},
		{
			name:      "finds the key at the top, but does not search below the nesting limit",
			yaml:      "a: " + deeplyNestedDuplicate + "\na: 1",
			wantCount: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			duplicates := values.Duplicates([]byte(tt.yaml))

			if got := len(duplicates); got != tt.wantCount {
				t.Errorf("Duplicates() found %d repeated keys, want %d", got, tt.wantCount)
			}
		})
	}
}
