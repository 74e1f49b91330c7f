package lifecycle

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// Fields is a list of field paths below spec, such as "parameters.workers".
// The reconciler uses such lists to track which fields of a Harbor object a resource manages.
type Fields []string

// Has reports whether the list contains the path.
func (f Fields) Has(path string) bool { return slices.Contains(f, path) }

// union returns the paths of both lists in a new list, sorted and without duplicates.
func (f Fields) union(other Fields) Fields {
	paths := slices.Concat(f, other)
	slices.Sort(paths)
	return slices.Compact(paths)
}

// ItemPath returns the path of a list item that is identified by its address, such as a webhook target.
// The path has the form "targets[<hash>]". The address is hashed because it may contain a token.
func ItemPath(list, address string) string {
	const hashBytes = 4

	sum := sha256.Sum256([]byte(address))
	return fmt.Sprintf("%s[%x]", list, sum[:hashBytes])
}

// namedFields returns the fields that a stored spec sets, two levels deep. For example, {parameters: {workers: 2}}
// gives "parameters" and "parameters.workers". It reads the unstructured resource, because the Go types cannot
// tell an explicit false from an absent field.
func namedFields(stored *unstructured.Unstructured) Fields {
	spec, _ := stored.Object["spec"].(map[string]any)

	var named Fields
	for name, value := range spec {
		if isLifecycleField(name) {
			continue
		}

		named = append(named, name)
		switch value := value.(type) {
		case map[string]any:
			named = appendChildPaths(named, name, value)
		case []any:
			named = appendItemPaths(named, name, value)
		}
	}

	slices.Sort(named)
	return slices.Compact(named)
}

// isLifecycleField reports whether a spec field controls the reconciler instead of setting a value in Harbor.
func isLifecycleField(name string) bool {
	switch name {
	case "harborConnectionRef", "projectRef", "creationPolicy", "deletionPolicy",
		"driftDetectionInterval", "reconcileNonce", "suspend":
		return true
	default:
		return false
	}
}

// appendItemPaths appends the fields of each list item that has an address.
func appendItemPaths(paths Fields, list string, items []any) Fields {
	for _, item := range items {
		children, _ := item.(map[string]any)
		if address, ok := children["address"].(string); ok {
			paths = appendChildPaths(paths, ItemPath(list, rules.CanonicalAddress(address)), children)
		}
	}
	return paths
}

func appendChildPaths(paths Fields, parent string, children map[string]any) Fields {
	for name := range children {
		paths = append(paths, parent+"."+name)
	}
	return paths
}
