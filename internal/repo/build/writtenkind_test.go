package build

import "testing"

// mayHaveConfigMapOrSecret scans the text, so that other files need not be parsed.
func TestConfigMapOrSecretIsDetectedHoweverItsKindIsWritten(t *testing.T) {
	tests := []struct {
		name    string
		content string
		want    bool
	}{
		{name: "finds plain YAML", content: "kind: Secret", want: true},
		{name: "finds JSON", content: `{"kind" : "ConfigMap"}`, want: true},
		{name: "finds a quoted kind on the next line", content: "kind:\n  'Secret'", want: true},
		{name: "finds a kind after a comment", content: "kind: # a comment\n  Secret", want: true},
		{name: "finds an alias", content: "a: &a Secret\nkind: *a", want: true},
		{name: "finds an item of a List", content: "kind: List\nitems: [{kind: Secret}]", want: true},
		{name: "ignores a longer kind", content: "kind: SecretStore"},
		{name: "ignores a schema's property named kind", content: "kind:\n  description: of a Secret"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := mayHaveConfigMapOrSecret([]byte(tt.content)); got != tt.want {
				t.Errorf("mayHaveConfigMapOrSecret() = %v, want %v", got, tt.want)
			}
		})
	}
}
