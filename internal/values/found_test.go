package values_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestALineFromASecretIsMaskedUnlessItNamesAnObject(t *testing.T) {
	var c values.Credentials
	c.Add(map[string]any{"kind": "Namespace", "metadata": map[string]any{"name": "build-agents"}})
	c.AddFromSecret("build-agents\nopen-sesame")
	for text, want := range map[string]string{
		"Namespace build-agents":    "Namespace build-agents",
		"got open-sesame":           "got " + values.Mask,
		"build-agents\nopen-sesame": values.Mask,
	} {
		if got := values.NewRedactor(&c).Clean(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
