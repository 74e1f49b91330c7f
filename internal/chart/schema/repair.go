package schema

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// repair sets the part of a schema aside that the metaschema refuses, so that the rest can still be used. It reports
// what is not checked any more, or that the fault is not one part's.
func repair(doc any, err error) (string, bool) {
	places := invalidPlaces(err)
	slices.SortFunc(places, slices.Compare)
	for _, place := range places {
		place = outsideNegation(place)
		if setAside(doc, place) {
			return "its part at " + printPointer(place) + " is not valid JSON Schema and is not used", true
		}
	}
	return "", false
}

// invalidPlaces returns the places in a schema that a compile error complains about.
func invalidPlaces(err error) [][]string {
	if pattern, ok := errors.AsType[*jsonschema.InvalidRegexError](err); ok {
		_, fragment, _ := strings.Cut(pattern.URL, "#")
		return [][]string{pointer(fragment)}
	}
	refused, ok := errors.AsType[*jsonschema.SchemaValidationError](err)
	if !ok {
		return nil
	}
	invalid, ok := errors.AsType[*jsonschema.ValidationError](refused.Err)
	if !ok {
		return nil
	}
	_, part, _ := strings.Cut(refused.URL, "#")
	return complaints(invalid, pointer(part))
}

// complaints returns where the metaschema's complaints are, the outermost place of alternatives.
func complaints(e *jsonschema.ValidationError, part []string) [][]string {
	_, anyOf := e.ErrorKind.(*kind.AnyOf)
	_, oneOf := e.ErrorKind.(*kind.OneOf)
	if len(e.Causes) == 0 || anyOf || oneOf {
		return [][]string{join(part, e.InstanceLocation...)}
	}
	var out [][]string
	for _, cause := range e.Causes {
		out = append(out, complaints(cause, part)...)
	}
	return out
}

// outsideNegation moves the place up to the first keyword under which allowing everything would not mean allowing more: the
// negation of a schema that allows everything allows nothing.
func outsideNegation(place []string) []string {
	for i, token := range place {
		if i > 0 && isNameMap(place[i-1]) {
			continue
		}
		switch token {
		case "not", "if", "then", "else", "oneOf", "contains", "unevaluatedProperties", "unevaluatedItems":
			return place[:i+1]
		}
	}
	return place
}

// isNameMap reports whether the keys below a keyword are names, not keywords.
func isNameMap(keyword string) bool {
	switch keyword {
	case "properties", "patternProperties", "definitions", "$defs", "dependentSchemas", "dependencies", "dependentRequired":
		return true
	}
	return false
}

// setAside removes a keyword, or lets a schema in a map or list of schemas allow everything.
func setAside(doc any, place []string) bool {
	if len(place) == 0 {
		return false
	}
	parent, ok := values.Lookup(doc, place[:len(place)-1])
	if !ok {
		return false
	}
	key := place[len(place)-1]
	switch parent := parent.(type) {
	case []any:
		i, err := strconv.Atoi(key)
		if err != nil || i < 0 || i >= len(parent) {
			return false
		}
		parent[i] = map[string]any{}
	case map[string]any:
		if _, ok := parent[key]; !ok {
			return false
		}
		if len(place) > 1 && isNameMap(place[len(place)-2]) {
			parent[key] = map[string]any{}
			return true
		}
		drop(parent, key)
	}
	return true
}

// drop removes a keyword together with those that would mean something else without it.
func drop(schema map[string]any, keyword string) {
	delete(schema, keyword)
	switch keyword {
	case "if":
		delete(schema, "then")
		delete(schema, "else")
	case "properties", "patternProperties":
		delete(schema, "additionalProperties")
		delete(schema, "unevaluatedProperties")
	case "items", "prefixItems":
		delete(schema, "additionalItems")
		delete(schema, "unevaluatedItems")
	}
}
