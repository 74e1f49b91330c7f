package schema

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestDocumentTranslatesSchemasOfAnyDraft(t *testing.T) {
	for name, c := range map[string]struct{ schema, want, definitions string }{
		"what judges a value as a whole is left out, since a person writes a part of it": {
			schema: `{"type": "object", "required": ["a"], "minProperties": 1, "not": {"required": ["b"]}, "properties": {"a": {"const": 1}}}`,
			want:   `{"type": ["object", "null"], "properties": {"a": {"enum": [1, null]}}}`,
		},
		"several alternatives may match without their required keys": {
			schema: `{"oneOf": [{"required": ["a"]}, {"type": ["string", "null"]}]}`,
			want:   `{"anyOf": [{}, {"type": ["string", "null"]}]}`,
		},
		"a key that is named like a keyword stays": {
			schema: `{"properties": {"required": {"type": "boolean"}, "$ref": {"default": {"type": "x"}}}}`,
			want:   `{"properties": {"required": {"type": ["boolean", "null"]}, "$ref": {"default": {"type": "x"}}}}`,
		},
		"references lead to definitions, by pointer, by anchor and in a circle": {
			schema: `{"$id": "a.json", "properties": {"p": {"$ref": "#/$defs/x"}, "q": {"$ref": "a.json#here"}},
				"$defs": {"x": {"items": {"$ref": "#/$defs/x"}}, "y": {"$anchor": "here", "minimum": 1}}}`,
			want:        `{"properties": {"p": {"$ref": "#/definitions/demo.x"}, "q": {"$ref": "#/definitions/demo.here"}}}`,
			definitions: `{"demo.x": {"items": {"$ref": "#/definitions/demo.x"}}, "demo.here": {"minimum": 1}}`,
		},
		"a reference to another host allows everything": {
			schema:      `{"properties": {"p": {"$ref": "https://schemas.example.com/p.json"}}}`,
			want:        `{"properties": {"p": {"$ref": "#/definitions/demo-2"}}}`,
			definitions: `{"demo-2": {}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			demo, err := chart.FromFiles([]chart.File{
				{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: demo\nversion: 1.0.0\n")},
				{Name: "values.schema.json", Data: []byte(c.schema)},
			}, chart.DefaultLimits())
			if err != nil {
				t.Fatal(err)
			}
			_, got, err := NewChecker().Document(demo)
			if err != nil {
				t.Fatal(err)
			}
			want := map[string]any{}
			if c.definitions != "" {
				want = parsed(t, c.definitions)
			}
			want["demo"] = parsed(t, c.want)
			text, err := json.Marshal(got)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, parsed(t, string(text))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func parsed(t *testing.T, text string) map[string]any {
	t.Helper()
	var out map[string]any
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}
