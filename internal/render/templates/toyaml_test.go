package templates

import (
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var yamlSeeds = flag.Uint64("yaml-seeds", 2000, "how many seeded values are written")

func TestToYAMLAgreesWithHelmOnExtremeValues(t *testing.T) {
	circular := map[string]any{}
	circular["a"] = circular
	circular["b"] = []any{circular}

	var deep any = "text with spaces"
	for range maxIndent {
		deep = map[string]any{"a": []any{deep}}
	}

	var engine Engine // Shared, so that an error must not affect the next value.
	tests := []struct {
		name  string
		value any
	}{
		{name: "a map that contains itself", value: circular},
		{name: "nesting beyond the deepest indentation", value: deep},
		{name: "a number that JSON cannot encode", value: []any{"a", math.NaN()}},
		{name: "a valid value after that error", value: []any{"a", 1.5, "two\nlines"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got, want := engine.toYAML(tt.value), toYAMLOfHelm(tt.value); got != want {
				t.Errorf("toYAML() =\n%s\nwant:\n%s", got, want)
			}
		})
	}
}

func TestToYAMLAgreesWithHelmOnRandomValues(t *testing.T) {
	const depth = 5

	var engine Engine
	for seed := range *yamlSeeds {
		value := randomValue(rand.New(rand.NewPCG(seed, 0)), depth)

		if got, want := engine.toYAML(value), toYAMLOfHelm(value); got != want {
			t.Fatalf("seed %d: toYAML() =\n%s\nwant:\n%s", seed, got, want)
		}
	}
}

// toYAMLOfHelm does what Helm's toYaml does, which prints nothing for a value that it cannot encode.
func toYAMLOfHelm(value any) string {
	text, err := yaml.Marshal(value)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(string(text), "\n")
}

// randomValue returns a map (40 %), a list (20 %), a text or another leaf. At depth 0, it returns only the last two.
func randomValue(random *rand.Rand, depth int) any {
	switch roll := random.IntN(10); {
	case roll < 4 && depth > 0:
		table := map[string]any{}
		for range random.IntN(5) {
			key := strings.ToValidUTF8(randomText(random), "")
			table[key] = randomValue(random, depth-1)
		}
		return table
	case roll < 6 && depth > 0:
		list := make([]any, random.IntN(4))
		for i := range list {
			list[i] = randomValue(random, depth-1)
		}
		return list
	case roll%2 == 0:
		return randomText(random)
	default:
		return pickOne(random, []any{
			nil, true, false,
			// Numbers, around the sizes at which their notation changes.
			0.0, math.Copysign(0, -1), -3.0, 1.5, 1e6, 1e15, 1e21, 7, int64(8),
			// Values that decoded YAML never holds.
			map[string]any(nil), []any(nil), []string{"a"}, struct{ A int }{1},
			// Texts that are written on several lines.
			"two\nlines", "kept\n\n", " indented\nblock\n",
			strings.Repeat("folded text ", 12), strings.Repeat("'quoted' text ", 12),
		})
	}
}

// randomText joins up to three pieces. Most texts are plain words, and some need quoting, escaping or folding.
func randomText(random *rand.Rand) string {
	letters := []string{"a", "b", "Z", "name"}
	plain := slices.Concat(letters, []string{"_", ".", "/", "-", "0", "1", "10"})
	all := slices.Concat(plain, []string{
		"y", "No", "null", "TRUE", "off",
		" ", ": ", "#", "\n", "\t", "'", `"`, "é", "\u2028", "<", "`", "[", "@", "~", "\xff", "\x7f",
		"1e3", strings.Repeat("long text ", 9), strings.Repeat("k", 127),
	})

	pieces := []string{pickOne(random, letters)}
	if random.IntN(8) == 0 {
		pieces = nil // One text in eight need not start with a letter.
	}
	for range random.IntN(3) {
		choices := pickOne(random, [][]string{plain, plain, all})
		pieces = append(pieces, pickOne(random, choices))
	}
	return strings.Join(pieces, "")
}

// pickOne returns a random element.
func pickOne[T any](random *rand.Rand, choices []T) T {
	return choices[random.IntN(len(choices))]
}
