package finding_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestWithoutCredentials(t *testing.T) {
	for text, want := range map[string]string{
		"of https://ci:pw@host/a not found": "of https://host/a not found",
		"folder https:/ci:pw@host/a":        "folder https:/host/a",
		"https://[masked]@host":             "https://[masked]@host",
		"hostPath:/data@2":                  "hostPath:/data@2",
		"https://token@host":                "https://host",
		"https://ci:p@w@host":               "https://host",
		"https://ci:p/w@host":               "https://host",
		"oci://host:5000/a@sha256:1":        "oci://host:5000/a@sha256:1",
		"https://host, ask a@example.com":   "https://host, ask a@example.com",
	} {
		if got := finding.WithoutCredentials(text); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
