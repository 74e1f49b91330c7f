package lint

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DefinitionSchema returns the schema of a resource definition as an editor reads it.
func DefinitionSchema(definitions func() ([][]byte, error), u *unstructured.Unstructured) (map[string]any, error) {
	files, err := definitions()
	if err != nil {
		return nil, fmt.Errorf("read the CRDs: %w", err)
	}
	for _, file := range files {
		var definition struct {
			Spec struct {
				Names    struct{ Kind string }
				Versions []struct {
					Schema struct{ OpenAPIV3Schema map[string]any }
				}
			}
		}
		text, err := values.YAMLToJSON(file)
		if err == nil {
			err = json.Unmarshal(text, &definition)
		}
		if err != nil {
			return nil, fmt.Errorf("read a CRD: %w", err)
		}
		if definition.Spec.Names.Kind == u.GetKind() {
			return complete(definition.Spec.Versions[0].Schema.OpenAPIV3Schema, u), nil
		}
	}
	return nil, fmt.Errorf("no CRD for %s", u.GetKind())
}

// complete adds what the API server knows without the definition: the names of the kind, its metadata, and that there are no other
// fields.
func complete(schema map[string]any, u *unstructured.Unstructured) map[string]any {
	closeObjects(schema)
	text := map[string]any{"type": "string"}
	texts := map[string]any{"type": "object", "additionalProperties": text}
	properties, _ := schema["properties"].(map[string]any)
	properties["apiVersion"] = map[string]any{"enum": []any{u.GetAPIVersion()}}
	properties["kind"] = map[string]any{"enum": []any{u.GetKind()}}
	properties["metadata"] = map[string]any{"type": "object", "properties": map[string]any{
		"name": text, "namespace": text, "labels": texts, "annotations": texts,
	}}
	properties["status"] = map[string]any{"type": "object", "description": "Written by the Operator."}
	schema["required"] = []any{"apiVersion", "kind", "metadata", "spec"}
	schema["$schema"], schema["title"] = "http://json-schema.org/draft-07/schema#", u.GetKind()
	return schema
}

// closeObjects removes the keywords of Kubernetes and refuses the fields that an object does not have.
func closeObjects(schema any) {
	for _, node := range values.All[map[string]any](schema, nil) {
		_, free := node["x-kubernetes-preserve-unknown-fields"]
		if _, typed := node["type"].(string); typed && node["properties"] != nil && !free {
			node["additionalProperties"] = false
		}
		maps.DeleteFunc(node, func(key string, _ any) bool { return strings.HasPrefix(key, "x-kubernetes-") })
	}
}
