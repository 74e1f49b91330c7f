package schema

import (
	"strings"
	"testing"
)

func TestEditingTheKeyThatARefusalNamesSatisfiesHelm(t *testing.T) {
	const fileOrSecret = `{"properties": {"site": {"oneOf": [{"required": ["secret"]}, {"required": ["file"]}]}}}`

	tests := []struct {
		name      string
		schema    string
		defaults  string
		written   string
		wantText  string
		corrected string
	}{
		{
			name:      "a key conflicts with a default",
			schema:    fileOrSecret,
			defaults:  `{"site": {"secret": "a"}}`,
			written:   `{"site": {"file": "b"}}`,
			wantText:  "must not have secret together with file; to use file, set site.secret to null (",
			corrected: `{"site": {"file": "b", "secret": null}}`,
		},
		{
			name:      "two written keys conflict",
			schema:    fileOrSecret,
			written:   `{"site": {"file": "b", "secret": "a"}}`,
			wantText:  "to use secret, remove site.file; to use file, remove site.secret",
			corrected: `{"site": {"secret": "a"}}`,
		},
		{
			name:      "two switches conflict",
			schema:    `{"oneOf": [{"properties": {"s3": {"const": true}}}, {"properties": {"gcs": {"const": true}}}]}`,
			written:   `{"s3": true, "gcs": true}`,
			wantText:  "matches one by s3, and another by gcs",
			corrected: `{"s3": true, "gcs": false}`,
		},
		{
			name: "a nested switch turns on a rule behind a reference",
			schema: `{"if": {"properties": {"tls": {"properties": {"enabled": {"const": true}}}}},
				"then": {"properties": {"hosts": {"items": {"$ref": "#/definitions/host"}}}},
				"definitions": {"host": {"required": ["certificate"]}}}`,
			written:   `{"tls": {"enabled": true}, "hosts": [{}]}`,
			wantText:  "this rule depends on tls.enabled (",
			corrected: `{"tls": {"enabled": false}, "hosts": [{}]}`,
		},
		{
			name:      "a missing key turns on the else branch",
			schema:    `{"properties": {"db": {"if": {"required": ["url"]}, "else": {"required": ["host"]}}}}`,
			written:   `{"db": {"port": 1}}`,
			wantText:  "this rule depends on db.url (",
			corrected: `{"db": {"port": 1, "url": "a"}}`,
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			shop := made{name: "shop", version: "1.0.0", schema: tt.schema, values: decode(t, tt.defaults)}.chart(t)

			faults := check(t, NewChecker(), shop, freeFormValues(decode(t, tt.written)))
			if len(faults) != 1 || !strings.Contains(faults[0].Text(), tt.wantText) {
				t.Errorf("findings = %q, want one with %q", lines(faults), tt.wantText)
			}

			if _, err := helmValues(t, shop, decode(t, tt.corrected)); err != nil {
				t.Errorf("Helm refuses the corrected values: %v", err)
			}
		})
	}
}
