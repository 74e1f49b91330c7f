package harborclient_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

func TestBadHeadersAreRefusedWithoutQuotingThem(t *testing.T) {
	for _, line := range []string{"s3cret", "s3cret name: x", ": s3cret", "authorization: s3cret", "Host: s3cret", "X-A: s3cret\x00"} {
		_, err := harborclient.WithHeaders(http.DefaultTransport, "X-Good: 1\r\n"+line, "")
		if err == nil || !strings.Contains(err.Error(), "line 2") || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: got %v", line, err)
		}
	}
}
