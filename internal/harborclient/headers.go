package harborclient

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// WithHeaders returns a transport that adds headers, given as lines "Name: value", and a bearer
// token. Either may be empty. A request keeps the headers that it has. Errors quote nothing, since
// any part may be a secret.
func WithHeaders(next http.RoundTripper, lines, token string) (http.RoundTripper, error) {
	header := http.Header{}
	for i, line := range strings.Split(strings.TrimPrefix(lines, "\ufeff"), "\n") {
		name, value, found := strings.Cut(strings.TrimSpace(line), ":")
		switch name = http.CanonicalHeaderKey(name); {
		case name == "" && !found:
		case !found || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value):
			return nil, fmt.Errorf(`line %d of the headers must have the form "Name: value"`, i+1)
		case name == "Authorization",
			name == "Host",
			name == "X-Is-Resource-Name",
			name == "X-Resource-Name-In-Location",
			strings.HasPrefix(name, "Content-"):
			return nil, fmt.Errorf("line %d of the headers sets a header that the client controls", i+1)
		default:
			header.Add(name, strings.TrimSpace(value))
		}
	}

	if !httpguts.ValidHeaderFieldValue(token) {
		return nil, errors.New("the bearer token contains a line break or a control character")
	}
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	if len(header) == 0 {
		return next, nil
	}

	return headerTransport{next: next, header: header}, nil
}

type headerTransport struct {
	next   http.RoundTripper
	header http.Header
}

// RoundTrip sends a copy of the request with the headers.
func (t headerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	for name, values := range t.header {
		if r.Header[name] == nil {
			r.Header[name] = values
		}
	}
	return t.next.RoundTrip(r) //nolint:wrapcheck // the client classifies the errors of its transport
}
