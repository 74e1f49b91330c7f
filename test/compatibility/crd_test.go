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

// crdFeatures lists the served versions of the CRDs, and each field with its type, default, enum values and constraints.
func crdFeatures(t *testing.T, root string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "config/crd/*/*_*.yaml"))
	must(t, err)
	var all []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var crd apiextensionsv1.CustomResourceDefinition
		must(t, yaml.Unmarshal(text, &crd))
		all = append(all, "crd "+crd.Name+" = "+string(crd.Spec.Scope))
		for _, version := range crd.Spec.Versions {
			if version.Served {
				all = append(all, fieldFeatures(t, version.Name+"/"+crd.Spec.Names.Kind, *version.Schema.OpenAPIV3Schema)...)
			}
		}
	}
	return all
}

func fieldFeatures(t *testing.T, field string, schema apiextensionsv1.JSONSchemaProps) []string {
	t.Helper()
	out := []string{"crd " + field + " = " + schema.Type}
	for name, child := range schema.Properties {
		out = append(out, fieldFeatures(t, field+"."+name, child)...)
	}
	if schema.Items != nil {
		out = append(out, fieldFeatures(t, field+"[]", *schema.Items.Schema)...)
	}
	if more := schema.AdditionalProperties; more != nil && more.Schema != nil {
		out = append(out, fieldFeatures(t, field+".*", *more.Schema)...)
	}
	for _, value := range schema.Enum {
		out = append(out, "crd "+field+" accepts "+string(value.Raw), constraint+field+" enum")
	}
	for _, name := range schema.Required {
		out = append(out, constraint+field+" requires "+name)
	}
	for _, rule := range schema.XValidations {
		out = append(out, constraint+field+" rule = "+strings.Join(strings.Fields(rule.Rule), " "))
	}
	text, err := json.Marshal(schema)
	must(t, err)
	var keywords map[string]json.RawMessage
	must(t, json.Unmarshal(text, &keywords))
	for keyword, value := range keywords {
		switch keyword {
		case "type", "properties", "items", "additionalProperties", "enum", "required", "x-kubernetes-validations", "description":
		case "default", "nullable", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-int-or-string":
			out = append(out, "crd "+field+" "+keyword+" = "+string(value))
		default:
			out = append(out, constraint+field+" "+keyword+" = "+string(value))
		}
	}
	return out
}
