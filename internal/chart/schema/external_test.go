package schema

import (
	"errors"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	helm3 "helm.sh/helm/v3/pkg/chartutil"
	helm4 "helm.sh/helm/v4/pkg/chart/common/util"
)

func TestExternalReferencesAreThoseThatHelmRefuses(t *testing.T) {
	referringTo := func(address string) string {
		return `{"$defs": {"tag": {}}, "properties": {"tag": {"$ref": "` + address + `"}}}`
	}
	tests := []struct {
		name        string
		schema      string
		wantRefused bool
	}{
		{name: "https", schema: referringTo("https://example.com/tag.json"), wantRefused: true},
		{name: "http", schema: referringTo("http://example.com/tag.json#/a"), wantRefused: true},
		{name: "a file", schema: referringTo("file:///schemas/tag.json"), wantRefused: true},
		{name: "a relative path", schema: referringTo("schemas/tag.json"), wantRefused: true},
		{
			name:        "Kubernetes' definitions, which are built in",
			schema:      referringTo("https://example.com/_definitions.json#/definitions/io.k8s.api.core.v1.Probe"),
			wantRefused: true,
		},
		{name: "a vocabulary", schema: `{"$schema": "https://json-schema.org/draft/2020-12/meta/validation"}`},
		{name: "a fragment", schema: referringTo("#/$defs/tag")},
		{name: "the schema's own file", schema: referringTo("values.schema.json#/$defs/tag")},
		{name: "the schema's own file by its URL", schema: referringTo("file:///values.schema.json#/$defs/tag")},
		{name: "a URN", schema: referringTo("urn:example:tag")},
		{name: "a standard metaschema", schema: referringTo("http://json-schema.org/draft-07/schema#")},
		{
			name:   "the $id of a definition",
			schema: `{"$defs": {"a": {"$id": "https://example.com/a"}}, "$ref": "https://example.com/a"}`,
		},
		{name: "an unused definition", schema: `{"$defs": {"a": {"$ref": "https://example.com/a"}}}`},
		{name: "an example", schema: `{"examples": [{"$ref": "https://example.com/a"}]}`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			shop := made{name: "shop", schema: tt.schema}.chart(t)

			references := NewChecker().ExternalReferences(shop, freeFormValues(nil))
			if refused := len(references) > 0; refused != tt.wantRefused {
				t.Errorf("ExternalReferences() = %v, want a reference: %t", references, tt.wantRefused)
			}

			for helm, err := range map[string]error{
				"Helm 3": helm3.ValidateAgainstSingleSchema(nil, []byte(tt.schema)),
				"Helm 4": helm4.ValidateAgainstSingleSchema(nil, []byte(tt.schema)),
			} {
				if _, refused := errors.AsType[*jsonschema.LoadURLError](err); refused != tt.wantRefused {
					t.Errorf("%s returns %v, want it to refuse a document: %t", helm, err, tt.wantRefused)
				}
			}
		})
	}
}
