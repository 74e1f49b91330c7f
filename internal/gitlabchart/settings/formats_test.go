package settings

import (
	"testing"
)

func TestProblemSaysWhyASecretIsNotInTheExpectedFormat(t *testing.T) {
	const (
		railsYAML    = "provider: AWS\nregion: x\n"
		registryYAML = "s3:\n  bucket: b\nredirect: {disable: true}\n"
		s3cmdFile    = "[default]\naccess_key = a\n"
	)

	tests := []struct {
		name        string
		format      Format
		content     string
		wantProblem string
	}{
		{
			name:    "a valid Rails connection",
			format:  RailsConnection,
			content: railsYAML,
		},
		{
			name:    "valid registry storage",
			format:  RegistryStorage,
			content: registryYAML,
		},
		{
			name:    "a valid s3cmd file",
			format:  S3cmdConfig,
			content: s3cmdFile,
		},
		{
			name:   "an empty s3cmd file",
			format: S3cmdConfig,
		},
		{
			name:    "a valid OmniAuth provider",
			format:  OmniAuthProvider,
			content: "name: saml",
		},
		{
			name:    "content that SOPS has encrypted",
			format:  RailsConnection,
			content: "ENC[AES256_GCM,data:x]",
		},
		{
			name:    "a variable as the provider",
			format:  RailsConnection,
			content: "provider: ${CLOUD}",
		},
		{
			name:        "registry storage for Rails",
			format:      RailsConnection,
			content:     registryYAML,
			wantProblem: "holds the registry's storage settings",
		},
		{
			name:        "an s3cmd file for Rails",
			format:      RailsConnection,
			content:     s3cmdFile,
			wantProblem: "holds an s3cmd file",
		},
		{
			name:        "a provider in lower case",
			format:      RailsConnection,
			content:     "provider: aws",
			wantProblem: "has an unknown provider",
		},
		{
			name:        "an empty Rails connection",
			format:      RailsConnection,
			wantProblem: "is not a YAML map",
		},
		{
			name:        "a Rails connection for the registry",
			format:      RegistryStorage,
			content:     railsYAML,
			wantProblem: "holds a Rails connection",
		},
		{
			name:        "a nested registry driver",
			format:      RegistryStorage,
			content:     "storage: {s3: {}}",
			wantProblem: "has its driver one level too deep, below storage",
		},
		{
			name:        "a Rails connection for s3cmd",
			format:      S3cmdConfig,
			content:     railsYAML,
			wantProblem: "holds a Rails connection",
		},
		{
			name:        "a list of OmniAuth providers",
			format:      OmniAuthProvider,
			content:     "- name: saml",
			wantProblem: "is not a YAML map",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.format.Problem(tt.content); got != tt.wantProblem {
				t.Errorf("Problem(%q) as %s = %q, want %q", tt.content, tt.format.name(), got, tt.wantProblem)
			}
		})
	}
}
