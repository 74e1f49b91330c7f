package references

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A reference can name a key of a ConfigMap or Secret, or a port of a Service. The functions in this file look for
// that key or port in the providers, which are the entries that Index.Find returns for the referenced object.

// MissingKeys returns the referenced keys that are certainly absent from all providers.
func (n Need) MissingKeys(providers []Provided) []Field {
	if len(n.Keys) == 0 {
		return nil
	}

	providedKeys := ProvidedKeys(providers)
	mayExist := func(key Field) bool {
		return providedKeys == nil || slices.Contains(providedKeys, key.Value) || HasPlaceholder(key.Value)
	}
	return slices.DeleteFunc(slices.Clone(n.Keys), mayExist)
}

// ProvidedKeys returns the keys of all providers of a ConfigMap or Secret, or nil if the keys are not fully known.
func ProvidedKeys(providers []Provided) []string {
	var keys []string
	for _, provider := range providers {
		if provider.Keys == nil || provider.IsPattern() || slices.ContainsFunc(provider.Keys, HasPlaceholder) {
			return nil
		}
		keys = append(keys, provider.Keys...)
	}
	return keys
}

// IsPortMissing reports whether the reference names a port that is certainly absent from all providers.
func (n Need) IsPortMissing(providers []Provided) bool {
	port := n.Port.Value
	if port == "" || HasPlaceholder(port) {
		return false
	}

	names, numbers := ProvidedPorts(providers)
	if numbers == nil {
		return false
	}
	return !slices.Contains(names, port) && !slices.Contains(numbers, port)
}

// ProvidedPorts returns the port names and numbers of all providers of a Service.
// Both results are nil if the ports are not fully known.
func ProvidedPorts(providers []Provided) (names, numbers []string) {
	for _, provider := range providers {
		if !provider.declaresAllPorts() {
			return nil, nil
		}

		for _, port := range values.MapsAt(provider.By.Object, "spec", "ports") {
			name := ScalarText(port["name"])
			number := ScalarText(port["port"])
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

// declaresAllPorts reports whether the object is a Service whose manifest lists every usable port.
func (p Provided) declaresAllPorts() bool {
	isServiceManifest := p.Itself && p.Kind == service
	if !isServiceManifest || p.IsPattern() {
		return false
	}

	// An ExternalName Service is only a DNS alias, so clients can use any port.
	return values.At(p.By.Object, "spec", "type") != "ExternalName"
}

// HasPlaceholder reports whether the final text of a name, a key or a label is unknown, as in "${APP}-login".
// It looks for characters that are invalid there, so it also detects patterns and the placeholders of unknown tools.
func HasPlaceholder(text string) bool {
	return strings.ContainsAny(text, "$<{[*") || strings.Contains(text, values.MarkStart)
}
