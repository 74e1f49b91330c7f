package values

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPathOf(t *testing.T) {
	tree := map[string]any{"a": map[string]any{"b.c/d": 1, "list": []any{map[string]any{"null": nil}}}, "yaml": "x:\n  z: 1\n"}
	for field, want := range map[string]struct {
		path  Path
		whole bool
	}{
		"a.b.c/d": {Path{"a", "b.c/d"}, true}, "a[b.c/d]": {Path{"a", "b.c/d"}, true}, "yaml.x.z": {Path{"yaml", "x", "z"}, true},
		"a.list[0].null": {Path{"a", "list", "0", "null"}, true}, "a.list[1]": {Path{"a", "list"}, false}, "a.list[-1]": {Path{"a", "list"}, false},
		"a.b": {Path{"a"}, false}, `a["`: {Path{"a"}, false}, "..": {}, "[": {},
	} {
		if _, whole := LookupField(tree, field); !slices.Equal(PathOf(tree, field), want.path) || whole != want.whole {
			t.Errorf("%s: got %q and %v, want %v", field, PathOf(tree, field), whole, want)
		}
	}
}

func TestAPrintedPathLeadsToItsValue(t *testing.T) {
	random, keys := rand.New(rand.NewPCG(1, 2)), []string{"a", "a.b", "7", "", `q"]`, "[x]", "with space", "ü\n"}
	for range 1000 {
		var tree any = "leaf"
		for range 1 + random.IntN(5) {
			if tree = (map[string]any{keys[random.IntN(len(keys))]: tree, "other": 1}); random.IntN(3) == 0 {
				tree = []any{true, tree}
			}
		}
		var found Path
		for path := range All[string](tree, nil) {
			found = slices.Clone(path)
		}
		if got := PathOf(tree, found.String()); StringAt(tree, found...) != "leaf" || !slices.Equal(got, found) {
			t.Fatalf("%s leads to %q in %v", found, got, tree)
		}
	}
}
