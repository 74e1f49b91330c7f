package kind

import (
	"strings"
	"testing"
)

func TestALoginIsNotBlamedIfHarborDoesNotSendIt(t *testing.T) {
	for address, want := range map[string]string{
		"https://images.example.com/":       "check the login",
		"https://images.example.com/mirror": "an address without a path",
	} {
		registry := registryBody{Type: "docker-registry", URL: address, Credential: &registryCredential{AccessKey: "sync"}}
		if advice := adviseOnUnhealthy(registry); !strings.Contains(advice, want) {
			t.Errorf("%s: got %q, want %q", address, advice, want)
		}
	}
}
