package values

import (
	"strings"
	"testing"
)

// The YAML parser converts a number or binary data again for each alias of it, which would take many seconds here.
// expandsFar must therefore spot such a document without expanding its aliases.
func TestExpandsFarSpotsAliasesThatAreCostlyToParse(t *testing.T) {
	longNumber := strings.Repeat("1", 50_000)
	longBinary := "!!binary " + strings.Repeat("QUJD", 12_000)
	longText := strings.Repeat("x", 50_000)

	tests := []struct {
		name        string
		anchor      string // The first line of the document.
		aliases     string // The second line.
		wantRefused bool
	}{
		{
			name:        "refuses many aliases of a long number",
			anchor:      "a: &a " + longNumber,
			aliases:     "b: " + repeatedList("*a", 16_000),
			wantRefused: true,
		},
		{
			name:        "refuses a number that is merged into many maps",
			anchor:      "d: &d {k: " + longNumber + "}",
			aliases:     "b: " + repeatedList("{<<: *d, z: 1}", 3_300),
			wantRefused: true,
		},
		{
			name:        "refuses a number that is merged into one map many times",
			anchor:      "d: &d {k: " + longNumber + "}",
			aliases:     "b: {<<: " + repeatedList("*d", 16_000) + "}",
			wantRefused: true,
		},
		{
			name:        "refuses many aliases below a merged map",
			anchor:      "a: &a " + longNumber,
			aliases:     "b: {z: 1, <<: {k: " + repeatedList("*a", 16_000) + "}}",
			wantRefused: true,
		},
		{
			name:        "refuses binary data that is merged many times",
			anchor:      "d: &d {k: " + longBinary + "}",
			aliases:     "b: {<<: " + repeatedList("*d", 16_000) + "}",
			wantRefused: true,
		},
		{
			name:    "accepts a text that every merge overrides",
			anchor:  "d: &d {k: " + longText + "}",
			aliases: "b: " + repeatedList("{<<: *d, k: 1}", 3_300),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			document := []byte(tt.anchor + "\n" + tt.aliases)
			limit := extent{values: len(document) + maxGrowth/100, bytes: len(document) + maxGrowth}

			if got := expandsFar(document, limit); got != tt.wantRefused {
				t.Errorf("expandsFar() = %t, want %t", got, tt.wantRefused)
			}
		})
	}
}

// repeatedList returns a YAML flow list with count copies of an item.
func repeatedList(item string, count int) string {
	return "[" + strings.Repeat(item+",", count) + "]"
}
