package importer

import "testing"

// An import is meant for Git, so it prints a webhook's address only if the address is plain.
func TestWebhookAddressIsPlainOnlyIfItHasNoRoomForAToken(t *testing.T) {
	tests := []struct {
		name      string
		address   string
		wantPlain bool
	}{
		{name: "bare host", address: "http://ci", wantPlain: true},
		{name: "numbered host", address: "https://build-02.example.com", wantPlain: true},
		{name: "IP address", address: "http://127.0.0.1:8080/harbor", wantPlain: true},
		{name: "common words in the path", address: "https://ci.example.com/api/v1/hooks/", wantPlain: true},
		{name: "port and hyphen", address: "https://ci.example.com:8443/api/v1/harbor-events/", wantPlain: true},

		{name: "password", address: "https://user:pass@ci.example.com"},
		{name: "query", address: "https://ci.example.com/hook?token=abc"},
		{name: "query with one letter", address: "https://ci.example.com/hook?token=a"},
		{name: "random host", address: "https://eo1x9k2m4p.example.com/"},
		{name: "random path segment", address: "https://chat.example.com/hooks/8fk2Jd"},
		{name: "long path segment", address: "https://chat.example.com/qwertzuiopasdfghjkl"},
		{name: "unknown word in the path", address: "https://ci.example.com/hooks/mysecrettoken"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := plainAddress.MatchString(tt.address); got != tt.wantPlain {
				t.Errorf("plainAddress.MatchString(%q) = %t, want %t", tt.address, got, tt.wantPlain)
			}
		})
	}
}
