package build

import "testing"

func TestAKindIsFoundHoweverItIsWritten(t *testing.T) {
	for content, want := range map[string]bool{
		"kind: Secret":                        true,
		`{"kind" : "ConfigMap"}`:              true,
		"kind:\n  'Secret'":                   true,
		"kind: # a comment\n  Secret":         true,
		"a: &a Secret\nkind: *a":              true,
		"kind: List\nitems: [{kind: Secret}]": true,
		"kind: SecretStore":                   false,
		"kind:\n  description: of a Secret":   false,
	} {
		if mayHaveConfigMapOrSecret([]byte(content)) != want {
			t.Errorf("%q: want %t", content, want)
		}
	}
}
