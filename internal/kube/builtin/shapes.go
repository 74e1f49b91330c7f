package builtin

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Shapes tells whether objects have the shape that an API server takes. It is safe for concurrent use.
type Shapes struct {
	definitions map[string]*shape
}

// shape is what a schema says about the types of values, and nothing else: bounds and required fields are for the API server,
// which knows defaults.
type shape struct {
	Ref                  string            `json:"$ref"`
	AnyOf                []*shape          `json:"anyOf"`
	Type                 types             `json:"type"`
	Properties           map[string]*shape `json:"properties"`
	Items                *shape            `json:"items"`
	AdditionalProperties *shape            `json:"additionalProperties"`
}

// types are the names of JSON types; a schema may have one or several.
type types []string

// UnmarshalJSON reads one name, or a list.
func (t *types) UnmarshalJSON(data []byte) error {
	var one string
	if json.Unmarshal(data, &one) == nil {
		*t = types{one}
		return nil
	}
	var several []string
	err := json.Unmarshal(data, &several)
	*t = several
	return err //nolint:wrapcheck // the decoder around it says where
}

// Mismatch is a field that an API server refuses for its type.
type Mismatch struct {
	// Field is its path in the object, such as spec.template.spec.volumes.
	Field string
	// Expected and Found are in words, such as «a list». Expected is empty for a field that the kind does not have.
	Expected, Found string
	// Value is what was found.
	Value any
}

// String returns the sentence without its subject.
func (m Mismatch) String() string {
	if m.Expected == "" {
		return m.Field + " is an unknown field"
	}
	return fmt.Sprintf("%s must be %s, not %s", m.Field, m.Expected, m.Found)
}

// NewShapes reads the schemas.
func NewShapes() (*Shapes, error) {
	definitions, err := Definitions()
	if err != nil {
		return nil, err
	}
	s := &Shapes{definitions: make(map[string]*shape, len(definitions))}
	for name, definition := range definitions {
		var one shape
		if err := json.Unmarshal(definition, &one); err != nil {
			return nil, fmt.Errorf("read the schema %s: %w", name, err)
		}
		s.definitions[name] = &one
	}
	return s, nil
}

// maxMismatches is how many faults of one object are told.
const maxMismatches = 10

// Check returns the fields of an object that have a type its kind does not allow. Of a kind that is not built in it knows nothing.
func (s *Shapes) Check(gvk schema.GroupVersionKind, object map[string]any) []Mismatch {
	group, suffix, _ := strings.Cut(gvk.Group, ".")
	if suffix != "" && suffix != "k8s.io" && suffix != "authorization.k8s.io" && suffix != "apiserver.k8s.io" {
		return nil
	}
	if group == "" {
		group = "core"
	}
	root := s.definitions["io.k8s.api."+group+"."+gvk.Version+"."+gvk.Kind]
	if root == nil {
		return nil
	}
	var out []Mismatch
	s.check(root, object, "", &out)
	return out
}

func (s *Shapes) check(want *shape, value any, at string, out *[]Mismatch) {
	want = s.resolve(want)
	if want == nil || value == nil || len(*out) >= maxMismatches {
		return // A null is no value to an API server.
	}
	if len(want.Type) > 0 && !slices.ContainsFunc(want.Type, func(name string) bool { return is(value, name) }) {
		*out = append(*out, Mismatch{Field: at, Expected: expected(want.Type), Found: found(value), Value: value})
		return
	}
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			s.check(want.Items, item, at+"["+strconv.Itoa(i)+"]", out)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			below, known := want.Properties[key]
			if !known {
				below = want.AdditionalProperties
			}
			field := strings.TrimPrefix(at+"."+key, ".")
			if below == nil && want.Properties != nil {
				*out = append(*out, Mismatch{Field: field, Value: v[key]})
				continue
			}
			s.check(below, v[key], field, out)
		}
	}
}

// resolve follows references. Of the forms a field may have the one that is no null counts.
func (s *Shapes) resolve(want *shape) *shape {
	for want != nil {
		switch {
		case want.Ref != "":
			want = s.definitions[strings.TrimPrefix(want.Ref, "#/definitions/")]
		case len(want.AnyOf) > 0:
			want = want.AnyOf[0]
		default:
			return want
		}
	}
	return nil
}

func is(value any, name string) bool {
	switch value.(type) {
	case string:
		return name == "string"
	case bool:
		return name == "boolean"
	case []any:
		return name == "array"
	case map[string]any:
		return name == "object"
	}
	return name == "number" || name == "integer"
}

func found(value any) string {
	switch value.(type) {
	case string:
		return "text"
	case bool:
		return "a boolean"
	case []any:
		return "a list"
	case map[string]any:
		return "a map"
	}
	return "a number"
}

func expected(names types) string {
	var words []string
	for _, name := range names {
		if word := map[string]string{
			"string": "text", "boolean": "a boolean", "array": "a list", "object": "a map", "number": "a number", "integer": "a number",
		}[name]; word != "" {
			words = append(words, word)
		}
	}
	return strings.Join(words, " or ")
}
