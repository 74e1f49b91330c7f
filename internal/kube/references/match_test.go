package references

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// shopConfigMaps is the key under which an Index groups the ConfigMaps of the namespace "shop".
var shopConfigMaps = IDOfKind("ConfigMap", "shop", "")

func TestMisspelledNameTakesOneComparisonHoweverLargeTheIndexIs(t *testing.T) {
	for _, count := range []int{200, 2000} {
		names := make([]string, count)
		for i := range names {
			names[i] = fmt.Sprintf("app%d-settings", i)
		}
		index := indexOfConfigMaps(names)

		comparisons := 0
		for i, want := range names {
			misspelled := IDOfKind("ConfigMap", "shop", fmt.Sprintf("app%d-settinsg", i))
			if got, _ := index.FindClosestMatch(misspelled, IsExactMatch); got.Name != want {
				t.Fatalf("closest match of %q = %q, want %q", misspelled.Name, got.Name, want)
			}
			comparisons += len(index.shortlistCandidates(shopConfigMaps, NewName(misspelled.Name)))
		}

		if comparisons != count {
			t.Errorf("%d names take %d comparisons, want one each", count, comparisons)
		}
	}
}

func TestIndexFindsTheSameMatchAsComparingWithEveryName(t *testing.T) {
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 0))
		names := make([]string, 2*minIndexedCandidates)
		for i := range names {
			names[i] = randomName(random)
		}
		index := indexOfConfigMaps(names)
		acceptTwoThirds := func(match Match) bool { return slices.Index(names, match.Name)%3 != 0 }

		seen := map[Evidence]bool{}
		for range 300 {
			missing := IDOfKind("ConfigMap", "shop", randomName(random))
			allCandidates := index.byNamespace[shopConfigMaps]
			want, _ := strongestMatch(missing, NewName(missing.Name), allCandidates, acceptTwoThirds)

			got, _ := index.FindClosestMatch(missing, acceptTwoThirds)

			if got.By != want.By {
				t.Fatalf("seed %d: closest match of %q = %q, want %q", seed, missing.Name, got.Name, want.Name)
			}
			if got.Evidence != want.Evidence {
				t.Fatalf("seed %d: evidence for %q = %v, want %v", seed, missing.Name, got.Evidence, want.Evidence)
			}
			seen[want.Evidence] = true
		}

		if !seen[Hash] || !seen[OneLetter] || !seen[Similar] {
			t.Errorf("seed %d: kinds of evidence = %v, want Hash, OneLetter and Similar among them", seed, seen)
		}
	}
}

// randomName draws from few letters, so that names resemble each other. Some names end in a hash like Kustomize's.
func randomName(random *rand.Rand) string {
	const letters = "aabbA1-."
	text := make([]byte, 3+random.IntN(4))
	for i := range text {
		text[i] = letters[random.IntN(len(letters))]
	}
	return string(text) + []string{"", "", "", "-2456789bcd", "-bcdfghkmt2"}[random.IntN(5)]
}

// indexOfConfigMaps returns an index of ConfigMaps in the namespace "shop".
func indexOfConfigMaps(names []string) *Index {
	index := NewTable().NewIndex()
	for _, name := range names {
		index.Insert(Provided{ID: IDOfKind("ConfigMap", "shop", name), By: &unstructured.Unstructured{}})
	}
	return index
}
