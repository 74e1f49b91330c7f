package once

import (
	"path/filepath"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
)

func TestLoginsAreReadFromTheConfigsOfHelmAndDocker(t *testing.T) {
	const (
		dockerHubLogin = `{"auths": {"https://index.docker.io/v1/": {"auth": "bWU6cHc="}}}` // me:pw
		missingHelper  = `{"credsStore": "not-installed"}`
	)
	tests := []struct {
		name         string
		helmConfig   string
		dockerConfig string
		host         string
		wantUser     string // Empty for anonymous access.
	}{
		{
			name:         "uses Helm's login for Docker Hub's registry host",
			helmConfig:   dockerHubLogin,
			dockerConfig: "{}",
			host:         "registry-1.docker.io",
			wantUser:     "me",
		},
		{
			name:         "uses Docker's login if Helm's credential helper is missing",
			helmConfig:   missingHelper,
			dockerConfig: dockerHubLogin,
			host:         "registry-1.docker.io",
			wantUser:     "me",
		},
		{
			name:         "uses Helm's login for Docker Hub's index host",
			helmConfig:   dockerHubLogin,
			dockerConfig: "{}",
			host:         "index.docker.io",
			wantUser:     "me",
		},
		{
			name:         "is anonymous for another host",
			helmConfig:   dockerHubLogin,
			dockerConfig: dockerHubLogin,
			host:         "registry.example.com",
		},
		{
			name:         "is anonymous if both credential helpers are missing",
			helmConfig:   missingHelper,
			dockerConfig: missingHelper,
			host:         "registry.example.com",
		},
		{
			name:         "is anonymous if both configs are malformed",
			helmConfig:   "{",
			dockerConfig: "{",
			host:         "registry.example.com",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			helmFile := stored(t, []byte(tt.helmConfig))
			dockerFile := stored(t, []byte(tt.dockerConfig))
			t.Setenv("DOCKER_CONFIG", filepath.Dir(dockerFile))
			logins := Logins{HelmFile: helmFile, Docker: authn.DefaultKeychain, Logf: t.Logf}

			login, err := logins.Resolve(server(tt.host))
			if err != nil {
				t.Fatalf("Resolve() error = %v", err)
			}

			config, err := login.Authorization()
			if err != nil {
				t.Fatalf("Authorization() error = %v", err)
			}
			if config.Username != tt.wantUser {
				t.Errorf("user = %q, want %q", config.Username, tt.wantUser)
			}
		})
	}
}
