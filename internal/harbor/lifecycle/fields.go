package lifecycle

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Fields are sorted paths below spec, such as parameters.workers.
type Fields []string

// Has reports whether a path is among them.
func (f Fields) Has(path string) bool { return slices.Contains(f, path) }

func (f Fields) union(other Fields) Fields {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(f, other))))
}

// ItemPath is the path of a list item that has an address. The address is hashed because it may contain a token.
func ItemPath(list, address string) string {
	sum := sha256.Sum256([]byte(address))
	return fmt.Sprintf("%s[%x]", list, sum[:4])
}

// namedFields returns the fields of a stored spec, two levels deep. The Go types cannot tell an
// explicit false from an absent field.
func namedFields(stored *unstructured.Unstructured) Fields {
	spec, _ := stored.Object["spec"].(map[string]any)
	var named Fields
	add := func(parent string, children map[string]any) {
		for name := range children {
			named = append(named, parent+"."+name)
		}
	}
	for name, value := range spec {
		switch name {
		case "harborConnectionRef",
			"projectRef",
			"creationPolicy",
			"deletionPolicy",
			"driftDetectionInterval",
			"reconcileNonce",
			"suspend":
			continue
		}

		named = append(named, name)
		children, _ := value.(map[string]any)
		add(name, children)
		items, _ := value.([]any)
		for _, item := range items {
			children, _ := item.(map[string]any)
			if address, ok := children["address"].(string); ok {
				add(ItemPath(name, address), children)
			}
		}
	}

	return named.union(nil)
}
