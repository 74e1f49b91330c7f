package pull

import (
	"net/http"
	"strings"
)

// pageLinks lets go-containerregistry read every page of tags from a TLS registry that it expects to speak plain HTTP.
// The library expects that with name.Insecure, and for localhost and private IP addresses. It then refuses an https://
// link to the next page, so pageLinks gives the link the expected scheme.
//
// The next page is still read over TLS: the library sends every request with the scheme that answered its first ping.
type pageLinks struct {
	inner http.RoundTripper
	// expectedScheme is the scheme that the library derives from the registry's name.
	expectedScheme string
}

// RoundTrip sends a request, and rewrites the Link header of the response.
func (p pageLinks) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := p.inner.RoundTrip(request)
	if err != nil {
		return nil, err //nolint:wrapcheck // a RoundTripper passes on the error of the transport that it wraps
	}

	link := strings.TrimPrefix(response.Header.Get("Link"), "<")
	target, parameters, hasLink := strings.Cut(link, ">")
	if !hasLink || target == "" || request.URL.Scheme != "https" {
		return response, nil
	}

	// The library reports a link that is invalid or leads to another host.
	if next, err := request.URL.Parse(target); err == nil && next.Scheme == "https" {
		next.Scheme = p.expectedScheme
		response.Header.Set("Link", "<"+next.String()+">"+parameters)
	}

	return response, nil
}
