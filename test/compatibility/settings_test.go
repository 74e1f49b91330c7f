package compatibility_test

import (
	"encoding/json"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// This file describes the settings that users write for TestReleasedInterfacesStillExist, in lines of these forms:
//
//	value portcullis.manager.replicas type integer
//	value portcullis.manager.replicas default = 2
//	config .ignores[].reason
//	action input paths default = "."

// chartFeatures lists the values that the operator's charts accept, and their defaults.
func chartFeatures(t *testing.T) []string {
	t.Helper()
	// The chart harbor-operator has no schema. It passes its values to the chart portcullis.
	features := schemaFeatures(t, "value portcullis", readFile(t, "charts/portcullis/values.schema.json"))

	for _, chart := range []string{"portcullis", "harbor-operator"} {
		var defaults map[string]any
		must(t, yaml.Unmarshal(readFile(t, "charts/"+chart+"/values.yaml"), &defaults))
		features = append(features, defaultFeatures(t, "value "+chart, defaults)...)
	}
	return features
}

// configFeatures lists the keys of .portcullis.yaml.
func configFeatures(t *testing.T, cli string) []string {
	t.Helper()
	return schemaFeatures(t, "config ", []byte(run(t, cli, "schema", "config")))
}

// actionFeatures lists the inputs and outputs of the GitHub action.
func actionFeatures(t *testing.T) []string {
	t.Helper()
	var action struct {
		Inputs  map[string]struct{ Default any }
		Outputs map[string]any
	}
	must(t, yaml.Unmarshal(readFile(t, "action.yml"), &action))

	var features []string
	for name, input := range action.Inputs {
		features = append(features, defaultFeatures(t, "action input "+name, input.Default)...)
	}
	for name := range action.Outputs {
		features = append(features, "action output "+name)
	}
	return features
}

// componentFeatures lists the inputs of the GitLab CI component.
func componentFeatures(t *testing.T) []string {
	t.Helper()
	var header struct {
		Spec struct {
			Inputs map[string]struct{ Default any }
		}
	}
	must(t, yaml.Unmarshal(readFile(t, "templates/validate.yml"), &header))

	var features []string
	for name, input := range header.Spec.Inputs {
		features = append(features, defaultFeatures(t, "component input "+name, input.Default)...)
	}
	return features
}

// defaultFeatures gives the default of a setting. Each entry of a map is a feature, so that entries can be added.
func defaultFeatures(t *testing.T, setting string, value any) []string {
	t.Helper()
	entries, _ := value.(map[string]any)
	if len(entries) == 0 {
		text, err := json.Marshal(value)
		must(t, err)
		return []string{setting + " default = " + string(text)}
	}

	var features []string
	for key, entry := range entries {
		features = append(features, defaultFeatures(t, setting+"."+key, entry)...)
	}
	return features
}

// jsonSchema is a decoded JSON schema, or a part of one.
type jsonSchema = map[string]any

// schemaFeatures lists the settings of a JSON schema, each after a prefix.
func schemaFeatures(t *testing.T, prefix string, text []byte) []string {
	t.Helper()
	var schema jsonSchema
	must(t, json.Unmarshal(text, &schema))

	definitions, _ := schema["$defs"].(map[string]any)
	return settingFeatures(prefix, schema, definitions)
}

// settingFeatures lists the types and enum values that a setting accepts, and does the same for the settings below it.
func settingFeatures(setting string, schema jsonSchema, definitions map[string]any) []string {
	if reference, ok := schema["$ref"].(string); ok {
		schema, _ = definitions[strings.TrimPrefix(reference, "#/$defs/")].(jsonSchema)
	}

	var features []string
	for _, name := range stringsOf(schema["type"]) {
		features = append(features, setting+" type "+name)
	}
	for _, value := range stringsOf(schema["enum"]) {
		features = append(features, setting+` accepts "`+value+`"`)
	}

	children := map[string]any{"[]": schema["items"], ".*": schema["additionalProperties"]}
	properties, _ := schema["properties"].(map[string]any)
	for name, property := range properties {
		children["."+name] = property
	}
	for step, child := range children {
		if child, ok := child.(jsonSchema); ok {
			features = append(features, setting+step)
			features = append(features, settingFeatures(setting+step, child, definitions)...)
		}
	}
	return features
}

// stringsOf returns the strings of a keyword that is absent, one string or a list.
func stringsOf(keyword any) []string {
	var texts []string
	switch keyword := keyword.(type) {
	case string:
		texts = append(texts, keyword)
	case []any:
		for _, item := range keyword {
			texts = append(texts, stringsOf(item)...)
		}
	}
	return texts
}
