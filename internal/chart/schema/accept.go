package schema

import (
	"reflect"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// accepts reports that a schema accepts a value for sure, where it accepts the default and the value is the default with
// others on top, none of them null. Only what differs is checked, without the rest where a schema allows that.
func accepts(s *jsonschema.Schema, value, fallback any, depth int) bool {
	if same(value, fallback) {
		return true
	}
	table, isTable := value.(map[string]any)
	defaults, hasTable := fallback.(map[string]any)
	if !isTable || !hasTable || depth > maxRefDepth || !checksByKey(s) {
		return s.Validate(value) == nil
	}
	for key, each := range table {
		below, known := s.Properties[key]
		own, there := defaults[key]
		switch {
		case there && same(each, own):
		case known:
			if !accepts(below, each, own, depth+1) {
				return false
			}
		case s.AdditionalProperties != nil:
			return s.Validate(value) == nil
		}
	}
	return s.Ref == nil || accepts(s.Ref, value, fallback, depth+1)
}

// checksByKey reports whether a schema that accepts a map can refuse it for nothing but a key that was added or the value
// of a key.
func checksByKey(s *jsonschema.Schema) bool {
	return s.Not == nil && len(s.AllOf) == 0 && len(s.AnyOf) == 0 && len(s.OneOf) == 0 && s.If == nil && s.Const == nil && s.Enum == nil &&
		s.MaxProperties == nil && s.PropertyNames == nil && len(s.PatternProperties) == 0 && s.UnevaluatedProperties == nil &&
		len(s.Dependencies) == 0 && len(s.DependentRequired) == 0 && len(s.DependentSchemas) == 0 && s.RecursiveRef == nil && s.DynamicRef == nil
}

// same reports whether two values are equal, for maps and lists only where they are the same one.
func same(a, b any) bool {
	switch a.(type) {
	case map[string]any, []any:
		return reflect.TypeOf(a) == reflect.TypeOf(b) && reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer() &&
			reflect.ValueOf(a).Len() == reflect.ValueOf(b).Len()
	}
	switch b.(type) {
	case map[string]any, []any:
		return false
	}
	return a == b
}
