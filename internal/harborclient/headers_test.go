package harborclient_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Headers come from a Secret, so an error may name the line but not its content.
func TestBadHeadersAreRefusedWithoutQuotingThem(t *testing.T) {
	const secret = "s3cret"
	tests := []struct{ name, secondLine string }{
		{name: "no colon", secondLine: secret},
		{name: "space in the name", secondLine: secret + " name: x"},
		{name: "empty name", secondLine: ": " + secret},
		{name: "reserved Authorization header", secondLine: "authorization: " + secret},
		{name: "reserved Host header", secondLine: "Host: " + secret},
		{name: "control character in the value", secondLine: "X-A: " + secret + "\x00"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := harborclient.WithHeaders(http.DefaultTransport, "X-Good: 1\r\n"+tt.secondLine, "")

			if err == nil {
				t.Fatalf("WithHeaders() accepted %q, want an error", tt.secondLine)
			}
			if !strings.Contains(err.Error(), "line 2") {
				t.Errorf("error = %q, want it to name line 2", err)
			}
			if strings.Contains(err.Error(), secret) {
				t.Errorf("error = %q, want it not to reveal %q", err, secret)
			}
		})
	}
}
