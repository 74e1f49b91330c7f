package importer

import (
	"math/rand/v2"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Harbor allows names that Kubernetes does not, and different names may look alike once they are made valid.
func TestResourceNamesAreValidAndUnique(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	taken := nameSet{}
	seen := map[string]bool{}
	pieces := []string{"a", "A", "-", "_", ".", " ", "@", "团", "7", strings.Repeat("x", 99)}

	for range 2000 {
		var harborName strings.Builder
		for range random.IntN(7) {
			harborName.WriteString(pieces[random.IntN(len(pieces))])
		}

		name := taken.reserve("Robot", harborName.String())

		// A Robot's Secret is named after it, so the name must leave room for that suffix.
		if problems := validation.IsDNS1123Subdomain(name + "-secret"); len(problems) > 0 {
			t.Fatalf("reserve(%q) = %q, want a valid name: %v", harborName.String(), name, problems)
		}
		if seen[name] {
			t.Fatalf("reserve(%q) = %q, want a name that was not returned before", harborName.String(), name)
		}
		seen[name] = true
	}
}
