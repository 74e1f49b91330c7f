package templates

import (
	"flag"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var yamlSeeds = flag.Uint64("yaml-seeds", 2000, "how many seeded values are written")

func randomText(r *rand.Rand) string {
	parts := []string{
		"a", "b", "Z", "name", "_", ".", "/", "-", "0", "1", "10", "y", "No", "null", "TRUE", "off", " ", ": ", "#", "\n", "\t", "'", `"`, "é", "\u2028",
		"<", "`", "[", "@", "~", "\xff", "\x7f", "1e3", strings.Repeat("long text ", 9), strings.Repeat("k", 127),
	}
	out := []string{parts[r.IntN(4)]}
	if r.IntN(8) == 0 {
		out = nil
	}
	for range r.IntN(3) {
		out = append(out, parts[r.IntN([]int{11, 11, len(parts)}[r.IntN(3)])])
	}
	return strings.Join(out, "")
}

func randomValue(r *rand.Rand, depth int) any {
	switch n := r.IntN(10); {
	case n < 4 && depth > 0:
		table := map[string]any{}
		for range r.IntN(5) {
			table[strings.ToValidUTF8(randomText(r), "")] = randomValue(r, depth-1)
		}
		return table
	case n < 6 && depth > 0:
		list := make([]any, r.IntN(4))
		for i := range list {
			list[i] = randomValue(r, depth-1)
		}
		return list
	case n%2 == 0:
		return randomText(r)
	}
	others := []any{
		nil, true, false, 0.0, math.Copysign(0, -1), -3.0, 1.5, 1e6, 1e15, 1e21, 7, int64(8), map[string]any(nil), []any(nil), []string{"a"},
		struct{ A int }{1}, "two\nlines", "kept\n\n", " indented\nblock\n", strings.Repeat("folded text ", 12), strings.Repeat("'quoted' text ", 12),
	}
	return others[r.IntN(len(others))]
}

func TestToYAMLWritesWhatHelmsLibraryDoes(t *testing.T) {
	circular, deep := map[string]any{}, any("text with spaces")
	circular["a"], circular["b"] = circular, []any{circular}
	for range maxIndent {
		deep = map[string]any{"a": []any{deep}}
	}
	all := []any{circular, deep, []any{"a", math.NaN()}}
	for seed := range *yamlSeeds {
		all = append(all, randomValue(rand.New(rand.NewPCG(seed, 0)), 5))
	}
	var e Engine
	for i, value := range all {
		text, _ := yaml.Marshal(value)
		if got, want := e.toYAML(value), strings.TrimSuffix(string(text), "\n"); got != want {
			t.Fatalf("value %d: got\n%s\nwant\n%s", i, got, want)
		}
	}
}
