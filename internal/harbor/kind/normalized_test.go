package kind

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

func TestSameURLIgnoresOnlyWhatHarborRewrites(t *testing.T) {
	tests := []struct {
		name     string
		live     string
		desired  string
		wantSame bool
	}{
		{name: "capitals in the spec", live: "https://hub.io:8443", desired: "https://Hub.IO:8443/", wantSame: true},
		{name: "capitals in an older Harbor", live: "https://Hub.io", desired: "https://hub.io", wantSame: true},
		{name: "capitals and escapes", live: "https://hub.io/~a b", desired: "https://Hub.io/%7Ea%20b", wantSame: true},
		{name: "an escaped percent sign", live: "https://hub.io/1%", desired: "https://Hub.io/1%25", wantSame: true},
		{name: "capitals in the path", live: "https://hub.io/team", desired: "https://hub.io/Team"},
		{name: "another scheme", live: "http://hub.io", desired: "https://hub.io"},
		{name: "another port", live: "https://hub.io", desired: "https://hub.io:8443"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := sameURL(tt.live, tt.desired); got != tt.wantSame {
				t.Errorf("sameURL(%q, %q) = %t, want %t", tt.live, tt.desired, got, tt.wantSame)
			}
		})
	}
}

func TestSameAddressIgnoresOnlyALoneSlash(t *testing.T) {
	if !sameAddress("https://ci.example.com", "https://ci.example.com/") {
		t.Error("an address differs from itself with the path /")
	}
	if sameAddress("https://ci.example.com/hook", "https://ci.example.com/hook/") {
		t.Error("a path equals itself with a trailing slash")
	}
}

// An ownership record names the fields of a target by a digest of the address as the spec spelled it.
func TestARemovedHeaderIsNotPreservedForAHostWithCapitals(t *testing.T) {
	const address = "https://CI.example.com/x"
	recorded := lifecycle.Fields{"targets", "targets[ecee39cc].authHeader"}
	live := webhookBody{Targets: []webhookTargetBody{{Type: "http", Address: address, AuthHeader: "removed"}}}
	want := webhookBody{Targets: []webhookTargetBody{{Type: "http", Address: address}}}

	preserved := webhooks{fields: webhookFields()}.Preserve(live, want, recorded)

	if got := preserved.Targets[0].AuthHeader; got != "" {
		t.Errorf("AuthHeader = %q, want none", got)
	}
}
