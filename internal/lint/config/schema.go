package config

import (
	"reflect"
	"strings"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Schema is the subset of JSON Schema that is needed to describe the configuration file.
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

// JSONSchema returns the schema with which editors validate and complete .portcullis.yaml.
// Like the parser, it is derived from the Config type, so both know the same keys.
func JSONSchema() *Schema {
	schema := schemaForType(reflect.TypeFor[Config]())
	schema.Dialect = "http://json-schema.org/draft-07/schema#"
	schema.Description = "Configuration of the portcullis command."
	return schema
}

// schemaForType describes the YAML values that can be decoded into a type.
func schemaForType(t reflect.Type) *Schema {
	switch {
	case t == reflect.TypeFor[finding.Code]():
		return &Schema{Enum: docs.Codes()}
	case t == reflect.TypeFor[Level]():
		return &Schema{Enum: levelNames()}
	case t.Kind() == reflect.Int:
		// The format version is the only integer field.
		return &Schema{Const: Version}
	case t.Kind() == reflect.String:
		// An unquoted scalar, such as the version 1.34, is read as text.
		return &Schema{Type: []string{"string", "number", "boolean"}}
	case t.Kind() == reflect.Interface:
		// Helm values can have any shape.
		return &Schema{}
	case t.Kind() == reflect.Slice:
		return &Schema{Type: []string{"array", "null"}, Items: schemaForType(t.Elem())}
	case t.Kind() == reflect.Map:
		return &Schema{
			Type:       []string{"object", "null"},
			Keys:       schemaForType(t.Key()),
			Additional: schemaForType(t.Elem()),
		}
	default:
		return schemaForStruct(t)
	}
}

// schemaForStruct describes an object that allows only the struct's fields. Descriptions come from the doc tags.
func schemaForStruct(t reflect.Type) *Schema {
	schema := &Schema{Type: []string{"object"}, Properties: map[string]*Schema{}, Additional: false}
	for _, field := range yamlFields(t) {
		property := schemaForType(field.Type)
		property.Description = field.Tag.Get("doc")
		schema.Properties[field.key] = property

		if field.required {
			schema.Required = append(schema.Required, field.key)
		}
	}

	return schema
}

func levelNames() []string {
	return []string{string(Error), string(Warning), string(Off)}
}

// yamlField is a struct field that can be set in the configuration file.
type yamlField struct {
	reflect.StructField
	// key is the field's name in YAML.
	key string
	// required is true if the yaml tag has no options such as omitempty.
	required bool
}

// yamlFields returns the fields of a struct that have a yaml tag. It returns nil for other types.
func yamlFields(t reflect.Type) []yamlField {
	if t.Kind() != reflect.Struct {
		return nil
	}

	var fields []yamlField
	for field := range t.Fields() {
		key, _, hasOptions := strings.Cut(field.Tag.Get("yaml"), ",")
		if key != "" {
			fields = append(fields, yamlField{StructField: field, key: key, required: !hasOptions})
		}
	}

	return fields
}
