package references

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// ProvidedKeys returns the keys that any provider of a ConfigMap or Secret gives, and nil if there may be others.
func ProvidedKeys(found []Provided) []string {
	var keys []string
	for _, p := range found {
		if p.Keys == nil || p.IsPattern() || slices.ContainsFunc(p.Keys, HasPlaceholder) {
			return nil
		}
		keys = append(keys, p.Keys...)
	}
	return keys
}

// MissingKeys returns the needed keys that the providers certainly do not give.
func (n Need) MissingKeys(found []Provided) []Field {
	if len(n.Keys) == 0 {
		return nil
	}
	keys := ProvidedKeys(found)
	return slices.DeleteFunc(slices.Clone(n.Keys), func(key Field) bool {
		return keys == nil || slices.Contains(keys, key.Value) || HasPlaceholder(key.Value)
	})
}

// ProvidedPorts returns the names and numbers of the ports that any provider of a Service gives. Numbers is
// nil if there may be others.
func ProvidedPorts(found []Provided) (names, numbers []string) {
	for _, p := range found {
		if !p.Itself || p.Kind != service || p.IsPattern() || values.At(p.By.Object, "spec", "type") == "ExternalName" {
			return nil, nil
		}

		for _, port := range values.MapsAt(p.By.Object, "spec", "ports") {
			name := Text(port["name"])
			number := Text(port["port"])
			if HasPlaceholder(name + number) {
				return nil, nil
			}
			numbers = append(numbers, number)
			if name != "" {
				names = append(names, name)
			}
		}
	}

	return names, numbers
}

// MissingPort reports whether a port is needed that the providers certainly do not give.
func (n Need) MissingPort(found []Provided) bool {
	if n.Port.Value == "" || HasPlaceholder(n.Port.Value) {
		return false
	}
	names, numbers := ProvidedPorts(found)
	return numbers != nil && !slices.Contains(names, n.Port.Value) && !slices.Contains(numbers, n.Port.Value)
}

// HasPlaceholder reports whether a name, a key or a label has a character that only a placeholder
// or a pattern explains.
func HasPlaceholder(text string) bool {
	return strings.ContainsAny(text, "$<{[*") || strings.Contains(text, values.MarkStart)
}
