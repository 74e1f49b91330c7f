package config

import (
	"reflect"
	"strings"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Schema is a JSON schema, with the keywords that the configuration needs.
type Schema struct {
	Dialect     string             `json:"$schema,omitempty"`
	Description string             `json:"description,omitempty"`
	Type        []string           `json:"type,omitempty"`
	Const       int                `json:"const,omitempty"`
	Enum        []string           `json:"enum,omitempty"`
	Items       *Schema            `json:"items,omitempty"`
	Properties  map[string]*Schema `json:"properties,omitempty"`
	Required    []string           `json:"required,omitempty"`
	Keys        *Schema            `json:"propertyNames,omitempty"`
	// Additional is false or a *Schema.
	Additional any `json:"additionalProperties,omitempty"`
}

// JSONSchema returns the schema of the file for editors. It comes from the types that the file is read into.
func JSONSchema() *Schema {
	s := schemaOf(reflect.TypeFor[Config]())
	s.Dialect = "http://json-schema.org/draft-07/schema#"
	s.Description = "Configuration of the portcullis command."
	return s
}

func schemaOf(t reflect.Type) *Schema {
	switch {
	case t == reflect.TypeFor[finding.Code]():
		return &Schema{Enum: docs.Codes()}
	case t == reflect.TypeFor[Level]():
		return &Schema{Enum: levels()}
	case t.Kind() == reflect.Int:
		return &Schema{Const: Version}
	case t.Kind() == reflect.String: // An unquoted scalar is read as it is written.
		return &Schema{Type: []string{"string", "number", "boolean"}}
	case t.Kind() == reflect.Interface:
		return &Schema{}
	case t.Kind() == reflect.Slice:
		return &Schema{Type: []string{"array", "null"}, Items: schemaOf(t.Elem())}
	case t.Kind() == reflect.Map:
		return &Schema{Type: []string{"object", "null"}, Keys: schemaOf(t.Key()), Additional: schemaOf(t.Elem())}
	}

	s := &Schema{Type: []string{"object"}, Properties: map[string]*Schema{}, Additional: false}
	for _, f := range fieldsOf(t) {
		s.Properties[f.name] = schemaOf(f.Type)
		s.Properties[f.name].Description = f.Tag.Get("doc")
		if f.required {
			s.Required = append(s.Required, f.name)
		}
	}

	return s
}

func levels() []string { return []string{string(Error), string(Warning), string(Off)} }

type structField struct {
	reflect.StructField
	name     string
	required bool
}

// fieldsOf returns the keys of a struct, and none for another type.
func fieldsOf(t reflect.Type) []structField {
	if t.Kind() != reflect.Struct {
		return nil
	}
	var out []structField
	for f := range t.Fields() {
		if name, _, optional := strings.Cut(f.Tag.Get("yaml"), ","); name != "" {
			out = append(out, structField{f, name, !optional})
		}
	}
	return out
}
