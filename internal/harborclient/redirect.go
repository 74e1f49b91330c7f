package harborclient

import (
	"net/http"
	"strings"
	"sync/atomic"
)

// WithRedirectCheck returns a transport that sends no credentials in clear text to an address that only redirects,
// as the port 80 of an ingress does. It first asks an http:// address without credentials, and asks again after any
// redirect. It must be below the transports that add headers.
func WithRedirectCheck(next http.RoundTripper) http.RoundTripper {
	return &redirectCheck{next: next}
}

type redirectCheck struct {
	next http.RoundTripper
	// answering is the URL of the last probe that was not redirected.
	answering atomic.Pointer[string]
}

// RoundTrip implements http.RoundTripper. If the probe is redirected, it returns that response.
func (c *redirectCheck) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Scheme == "http" {
		if redirect, err := c.probe(request); redirect != nil || err != nil {
			if request.Body != nil {
				_ = request.Body.Close() // A RoundTripper must close the body, even if it sends nothing.
			}
			return redirect, err
		}
	}

	response, err := c.next.RoundTrip(request)
	if err == nil && isRedirect(response) {
		c.answering.Store(nil)
	}
	return response, err //nolint:wrapcheck // the client classifies the errors of its transport
}

// probe returns the response if the request's Harbor has moved, and nil if the request may be sent.
func (c *redirectCheck) probe(request *http.Request) (*http.Response, error) {
	root, _, _ := strings.Cut(request.URL.String(), apiPath)
	address := root + apiPath + pingPath
	if answering := c.answering.Load(); answering != nil && *answering == address {
		return nil, nil
	}

	ping, err := http.NewRequestWithContext(request.Context(), http.MethodGet, address, nil)
	if err != nil {
		return nil, err //nolint:wrapcheck // the client classifies the errors of its transport
	}
	ping.Header.Set("User-Agent", request.UserAgent())

	response, err := c.next.RoundTrip(ping)
	if err != nil || hasMoved(ping, response) {
		return response, err //nolint:wrapcheck // the client classifies the errors of its transport
	}

	_ = response.Body.Close() // Only the status matters.
	c.answering.Store(&address)
	return nil, nil
}

// hasMoved reports whether a probe is redirected permanently, to HTTPS on its own host, to the same path, or to the
// root of another address. Any other redirect may be the login of a proxy, which lets credentials through.
func hasMoved(ping *http.Request, response *http.Response) bool {
	target, err := response.Location()
	if !isRedirect(response) || err != nil {
		return false
	}

	needsTLS := target.Scheme == "https" && strings.EqualFold(target.Hostname(), ping.URL.Hostname())
	isPermanent := response.StatusCode == http.StatusMovedPermanently ||
		response.StatusCode == http.StatusPermanentRedirect
	isNoPage := strings.HasSuffix(target.Path, pingPath) || strings.Trim(target.Path, "/") == ""
	return needsTLS || isPermanent || isNoPage
}

func isRedirect(response *http.Response) bool {
	return response.StatusCode >= http.StatusMultipleChoices && response.StatusCode < http.StatusBadRequest
}
