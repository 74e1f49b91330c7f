package compatibility_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// This file describes the CRDs for TestReleasedInterfacesStillExist, in lines of these forms:
//
//	crd VERSION/KIND.spec.field = string               must remain in later releases
//	constraint VERSION/KIND.spec.field maxLength = 63  must not be added to a released field

// crdFeatures lists the scope of each CRD, and the fields of its served versions.
func crdFeatures(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "config/crd/*/*_*.yaml"))
	must(t, err)

	var features []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var crd apiextensionsv1.CustomResourceDefinition
		must(t, yaml.Unmarshal(text, &crd))

		features = append(features, "crd "+crd.Name+" = "+string(crd.Spec.Scope))
		for _, version := range crd.Spec.Versions {
			if version.Served {
				kind := version.Name + "/" + crd.Spec.Names.Kind
				features = append(features, fieldFeatures(t, kind, *version.Schema.OpenAPIV3Schema)...)
			}
		}
	}
	return features
}

// fieldFeatures lists the type and the validations of a field, and of every field below it.
func fieldFeatures(t *testing.T, field string, schema apiextensionsv1.JSONSchemaProps) []string {
	t.Helper()
	features := []string{"crd " + field + " = " + schema.Type}
	features = append(features, validationFeatures(field, schema)...)
	features = append(features, keywordFeatures(t, field, schema)...)

	for name, child := range schema.Properties {
		features = append(features, fieldFeatures(t, field+"."+name, child)...)
	}
	if schema.Items != nil {
		features = append(features, fieldFeatures(t, field+"[]", *schema.Items.Schema)...)
	}
	if mapValues := schema.AdditionalProperties; mapValues != nil && mapValues.Schema != nil {
		features = append(features, fieldFeatures(t, field+".*", *mapValues.Schema)...)
	}
	return features
}

// validationFeatures lists the enum values, required children and CEL rules of a field, each on a line of its own.
func validationFeatures(field string, schema apiextensionsv1.JSONSchemaProps) []string {
	var features []string
	for _, value := range schema.Enum {
		// Having an enum is the constraint, so a later release may accept more values.
		features = append(features, "crd "+field+" accepts "+string(value.Raw), constraintPrefix+field+" enum")
	}
	for _, name := range schema.Required {
		features = append(features, constraintPrefix+field+" requires "+name)
	}
	for _, rule := range schema.XValidations {
		oneLine := strings.Join(strings.Fields(rule.Rule), " ")
		features = append(features, constraintPrefix+field+" rule = "+oneLine)
	}
	return features
}

// keywordFeatures lists the other keywords of a schema. An unknown keyword counts as a constraint.
func keywordFeatures(t *testing.T, field string, schema apiextensionsv1.JSONSchemaProps) []string {
	t.Helper()
	text, err := json.Marshal(schema)
	must(t, err)
	var keywords map[string]json.RawMessage
	must(t, json.Unmarshal(text, &keywords))

	var features []string
	for keyword, value := range keywords {
		switch keyword {
		case "type", "properties", "items", "additionalProperties", "enum", "required", "x-kubernetes-validations":
		// The functions above list these.
		case "description":
			// The wording may change.
		case "default", "nullable", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-int-or-string":
			features = append(features, "crd "+field+" "+keyword+" = "+string(value))
		default:
			features = append(features, constraintPrefix+field+" "+keyword+" = "+string(value))
		}
	}
	return features
}
