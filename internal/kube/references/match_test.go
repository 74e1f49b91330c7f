package references

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func indexOfConfigMaps(names []string) *Index {
	x := NewTable().NewIndex()
	for _, name := range names {
		x.Insert(Provided{ID: IDOfKind("ConfigMap", "shop", name), By: &unstructured.Unstructured{}})
	}
	return x
}

func TestAMisspelledNameIsComparedWithFewOthers(t *testing.T) {
	for _, count := range []int{200, 2000} {
		names := make([]string, count)
		for i := range names {
			names[i] = fmt.Sprintf("app%d-settings", i)
		}
		x, compared := indexOfConfigMaps(names), 0
		for i, name := range names {
			missing := IDOfKind("ConfigMap", "shop", fmt.Sprintf("app%d-settinsg", i))
			if meant, _ := x.FindClosestMatch(missing, IsExactMatch); meant.Name != name {
				t.Fatalf("%s means %q, want %s", missing.Name, meant.Name, name)
			}
			compared += len(x.shortlistCandidates(IDOfKind("ConfigMap", "shop", ""), NewName(missing.Name)))
		}
		if compared != count {
			t.Errorf("%d names take %d comparisons, want one each", count, compared)
		}
	}
}

func TestTheIndexOfNamesFindsWhatAllComparisonsFind(t *testing.T) {
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 0))
		name := func() string {
			const letters = "aabbA1-."
			text := make([]byte, 3+random.IntN(4))
			for i := range text {
				text[i] = letters[random.IntN(len(letters))]
			}
			return string(text) + []string{"", "", "", "-2456789bcd", "-bcdfghkmt2"}[random.IntN(5)]
		}
		names := make([]string, 2*minIndexedCandidates)
		for i := range names {
			names[i] = name()
		}
		x, seen := indexOfConfigMaps(names), map[Evidence]bool{}
		accept := func(m Match) bool { return slices.Index(names, m.Name)%3 != 0 }
		for range 300 {
			missing := IDOfKind("ConfigMap", "shop", name())
			want, _ := strongestMatch(missing, NewName(missing.Name), x.byNamespace[IDOfKind("ConfigMap", "shop", "")], accept)
			if got, _ := x.FindClosestMatch(missing, accept); got.By != want.By || got.Evidence != want.Evidence {
				t.Fatalf("seed %d: %q means %q, want %q", seed, missing.Name, got.Name, want.Name)
			}
			seen[want.Evidence] = true
		}
		if !seen[Hash] || !seen[OneLetter] || !seen[Similar] {
			t.Errorf("seed %d reaches only %v", seed, seen)
		}
	}
}
