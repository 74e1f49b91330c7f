package values

import (
	"strings"
	"testing"
)

// The parser would take many seconds for each of these, so they must be refused by their nodes alone.
func TestAliasesThatAreCostlyToParseAreRefusedWithoutParsing(t *testing.T) {
	number := strings.Repeat("1", 50_000)
	for name, c := range map[string]struct {
		text    string
		refused bool
	}{
		"a number":                  {"a: &a " + number + "\nb: [" + strings.Repeat("*a,", 16_000) + "]", true},
		"merged beside another key": {"d: &d {k: " + number + "}\nb: [" + strings.Repeat("{<<: *d, z: 1},", 3_300) + "]", true},
		"merged many times":         {"d: &d {k: " + number + "}\nb: {<<: [" + strings.Repeat("*d,", 16_000) + "]}", true},
		"below a merged map":        {"a: &a " + number + "\nb: {z: 1, <<: {k: [" + strings.Repeat("*a,", 16_000) + "]}}", true},
		"binary data":               {"d: &d {k: !!binary " + strings.Repeat("QUJD", 12_000) + "}\nb: {<<: [" + strings.Repeat("*d,", 16_000) + "]}", true},
		"a text that is replaced":   {"d: &d {k: " + strings.Repeat("x", 50_000) + "}\nb: [" + strings.Repeat("{<<: *d, k: 1},", 3_300) + "]", false},
	} {
		if got := expandsFar([]byte(c.text), extent{values: len(c.text) + maxGrowth/100, bytes: len(c.text) + maxGrowth}); got != c.refused {
			t.Errorf("%s: refused is %v", name, got)
		}
	}
}
