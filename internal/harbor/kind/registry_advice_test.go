package kind

import (
	"strings"
	"testing"
)

// Harbor sends no login to a docker-registry whose URL has a path, so the login cannot be the cause there.
func TestAdviceOnAnUnhealthyRegistryDependsOnThePathOfItsURL(t *testing.T) {
	tests := []struct{ name, url, wantAdvice string }{
		{
			name:       "blames the login without a path",
			url:        "https://images.example.com/",
			wantAdvice: "check the login",
		},
		{
			name:       "blames the path if there is one",
			url:        "https://images.example.com/mirror",
			wantAdvice: "an address without a path",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			registry := registryBody{
				Type:       "docker-registry",
				URL:        tt.url,
				Credential: &registryCredential{AccessKey: "sync"},
			}

			advice := adviseOnUnhealthy(registry)

			if !strings.Contains(advice, tt.wantAdvice) {
				t.Errorf("adviseOnUnhealthy() = %q, want it to contain %q", advice, tt.wantAdvice)
			}
		})
	}
}
