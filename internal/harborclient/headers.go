package harborclient

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// WithHeaders returns a transport that adds headers and a bearer token to every request, for example for a proxy in
// front of Harbor. Each line of headerLines has the form "Name: value". Both arguments may be empty.
//
// Errors never quote the input, because any part of it may be a secret.
func WithHeaders(next http.RoundTripper, headerLines, bearerToken string) (http.RoundTripper, error) {
	header, err := parseHeaders(headerLines)
	if err != nil {
		return nil, err
	}

	if !httpguts.ValidHeaderFieldValue(bearerToken) {
		return nil, errors.New("the bearer token contains a line break or a control character")
	}
	if bearerToken != "" {
		header.Set("Authorization", "Bearer "+bearerToken)
	}

	if len(header) == 0 {
		return next, nil
	}
	return headerTransport{next: next, header: header}, nil
}

// parseHeaders parses lines of the form "Name: value", and skips blank lines.
func parseHeaders(text string) (http.Header, error) {
	text = strings.TrimPrefix(text, values.ByteOrderMark)

	header := http.Header{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		name, value, hasColon := strings.Cut(line, ":")
		name = http.CanonicalHeaderKey(name)
		if !hasColon || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return nil, fmt.Errorf(`line %d of the headers must have the form "Name: value"`, i+1)
		}
		if isReservedHeader(name) {
			return nil, fmt.Errorf("line %d of the headers sets a header that the client controls", i+1)
		}

		header.Add(name, strings.TrimSpace(value))
	}

	return header, nil
}

// isReservedHeader reports whether a header would change the client's login, or the meaning of its requests.
func isReservedHeader(canonicalName string) bool {
	switch canonicalName {
	case "Authorization", "Host", "X-Is-Resource-Name", "X-Resource-Name-In-Location":
		return true
	}
	return strings.HasPrefix(canonicalName, "Content-")
}

// headerTransport adds fixed headers to each request. A header that the request already has takes precedence.
type headerTransport struct {
	next   http.RoundTripper
	header http.Header
}

// RoundTrip implements http.RoundTripper.
func (t headerTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	// A RoundTripper must not modify the caller's request.
	request = request.Clone(request.Context())
	for name, values := range t.header {
		if request.Header[name] == nil {
			request.Header[name] = values
		}
	}

	return t.next.RoundTrip(request) //nolint:wrapcheck // the client classifies the errors of its transport
}
