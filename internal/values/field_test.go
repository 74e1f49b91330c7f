package values

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPathOfFollowsAPrintedFieldAsFarAsItExists(t *testing.T) {
	tree := map[string]any{
		"a": map[string]any{
			"b.c/d": 1,
			"list":  []any{map[string]any{"null": nil}},
		},
		"yaml": "x:\n  z: 1\n",
	}

	tests := []struct {
		name      string
		field     string
		wantPath  Path
		wantFound bool
	}{
		{name: "finds a key with a dot", field: "a.b.c/d", wantPath: Path{"a", "b.c/d"}, wantFound: true},
		{name: "finds a key in brackets", field: "a[b.c/d]", wantPath: Path{"a", "b.c/d"}, wantFound: true},
		{name: "finds a key in embedded YAML", field: "yaml.x.z", wantPath: Path{"yaml", "x", "z"}, wantFound: true},
		{name: "finds a null", field: "a.list[0].null", wantPath: Path{"a", "list", "0", "null"}, wantFound: true},
		{name: "stops at an index past the end", field: "a.list[1]", wantPath: Path{"a", "list"}},
		{name: "stops at a negative index", field: "a.list[-1]", wantPath: Path{"a", "list"}},
		{name: "stops at a part of a key", field: "a.b", wantPath: Path{"a"}},
		{name: "stops at an unclosed quote", field: `a["`, wantPath: Path{"a"}},
		{name: "finds nothing for dots alone", field: ".."},
		{name: "finds nothing for a bracket alone", field: "["},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := PathOf(tree, tt.field); !slices.Equal(got, tt.wantPath) {
				t.Errorf("PathOf(%q) = %#v, want %#v", tt.field, got, tt.wantPath)
			}
			if _, found := LookupField(tree, tt.field); found != tt.wantFound {
				t.Errorf("LookupField(%q) found = %t, want %t", tt.field, found, tt.wantFound)
			}
		})
	}
}

func TestPathOfReadsBackAnyPrintedPath(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		tree := nestUnderAwkwardKeys(random, "leaf")

		// The leaf is the only string in the tree.
		var leafPath Path
		for path := range All[string](tree, nil) {
			leafPath = slices.Clone(path)
		}

		if got := StringAt(tree, leafPath...); got != "leaf" {
			t.Fatalf(`StringAt(%s) = %q, want "leaf"; tree: %v`, leafPath, got, tree)
		}
		if got := PathOf(tree, leafPath.String()); !slices.Equal(got, leafPath) {
			t.Fatalf("PathOf(%s) = %#v, want %#v; tree: %v", leafPath, got, leafPath, tree)
		}
	}
}

// nestUnderAwkwardKeys wraps a value in up to five maps and some lists, with keys that are hard to print in a path.
func nestUnderAwkwardKeys(random *rand.Rand, value any) any {
	keys := []string{"a", "a.b", "7", "", `q"]`, "[x]", "with space", "ü\n"}
	for range 1 + random.IntN(5) {
		key := keys[random.IntN(len(keys))]
		value = map[string]any{key: value, "other": 1}
		if random.IntN(3) == 0 {
			value = []any{true, value}
		}
	}
	return value
}
