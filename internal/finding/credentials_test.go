package finding_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestWithoutCredentialsRemovesOnlyTheLoginOfAURL(t *testing.T) {
	tests := []struct {
		name string
		text string
		want string
	}{
		{
			name: "removes a user and a password inside a sentence",
			text: "of https://ci:pw@host/a not found",
			want: "of https://host/a not found",
		},
		{
			name: "removes them from a URL that was cleaned like a path",
			text: "folder https:/ci:pw@host/a",
			want: "folder https:/host/a",
		},
		{
			name: "removes a token",
			text: "https://token@host",
			want: "https://host",
		},
		{
			name: "removes a password with an at sign",
			text: "https://ci:p@w@host",
			want: "https://host",
		},
		{
			name: "removes a password with a slash",
			text: "https://ci:p/w@host",
			want: "https://host",
		},
		{
			name: "keeps a mask",
			text: "https://[masked]@host",
			want: "https://[masked]@host",
		},
		{
			name: "keeps a path with an at sign",
			text: "hostPath:/data@2",
			want: "hostPath:/data@2",
		},
		{
			name: "keeps a port and a digest",
			text: "oci://host:5000/a@sha256:1",
			want: "oci://host:5000/a@sha256:1",
		},
		{
			name: "keeps an email address after a URL",
			text: "https://host, ask a@example.com",
			want: "https://host, ask a@example.com",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := finding.WithoutCredentials(tt.text); got != tt.want {
				t.Errorf("WithoutCredentials(%q) = %q, want %q", tt.text, got, tt.want)
			}
		})
	}
}
