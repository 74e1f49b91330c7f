package tables

import (
	"io"
	"net/http"
	"net/url"
	"regexp"
	"sync"
	"sync/atomic"
)

// guard is the transport of one fetch: it never speaks plain HTTP unless it may, sends credentials nowhere but where they
// belong, and cuts off an answer that is longer than what is being asked for.
type guard struct {
	inner http.RoundTripper
	plain bool
	// registry is the host the credentials are for, and realms are the hosts it sends its clients to for a token.
	registry string
	realms   sync.Map
	// limit is the size of the answers that follow, in bytes.
	limit atomic.Int64
	// refused is whether plain HTTP was asked for, broken the first TLS request that failed.
	refused atomic.Bool
	broken  atomic.Pointer[url.Error]
}

// reason returns what really went wrong. The library tries a private address without TLS when TLS fails, and would then
// report what the guard said to that, not the untrusted certificate.
func (g *guard) reason(err error) error {
	if broken := g.broken.Load(); broken != nil && g.refused.Load() {
		return broken //nolint:wrapcheck // described puts it into words
	}
	return err
}

// RoundTrip sends the request.
func (g *guard) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Scheme != "https" && !g.plain {
		g.refused.Store(true)
		return nil, faultf(ErrUnreachable, "%s was to be asked without TLS", request.URL.Host)
	}
	if showsCredentials(request) && !g.mayHaveCredentials(request.URL.Host) {
		return nil, faultf(ErrUnreachable, "the credentials for %s were to be sent to %s", g.registry, request.URL.Host)
	}
	response, err := g.inner.RoundTrip(request)
	if err != nil {
		g.broken.CompareAndSwap(nil, &url.Error{Op: request.Method, Err: err})
		return nil, err //nolint:wrapcheck // a round tripper hands on the error of the one below it
	}
	if request.URL.Host == g.registry {
		g.noteRealms(response)
	}
	response.Body = &limited{ReadCloser: response.Body, left: g.limit.Load()}
	return response, nil
}

// showsCredentials reports whether a request has something of the pull Secret: a user and a password, or the identity
// token that is posted for another one.
func showsCredentials(request *http.Request) bool {
	_, _, basic := request.BasicAuth()
	return basic || request.Method == http.MethodPost
}

// mayHaveCredentials allows the registry itself and the token server it names, which Docker Hub and GitLab have on
// another host. A host that a redirect leads to is neither.
func (g *guard) mayHaveCredentials(host string) bool {
	_, named := g.realms.Load(host)
	return named || host == g.registry
}

// noteRealms remembers where the registry sends its clients for a token.
func (g *guard) noteRealms(response *http.Response) {
	for _, challenge := range response.Header.Values("WWW-Authenticate") {
		for _, named := range regexp.MustCompile(`(?i)\brealm="?([^",\s]+)`).FindAllStringSubmatch(challenge, -1) {
			if server, err := url.Parse(named[1]); err == nil {
				g.realms.Store(server.Host, true)
			}
		}
	}
}

// limited fails a body that is too long instead of cutting it, since half a manifest may be a valid one.
type limited struct {
	io.ReadCloser
	left int64
}

// Read reads on while there is budget left.
func (l *limited) Read(p []byte) (int, error) {
	if int64(len(p)) > l.left+1 {
		p = p[:l.left+1]
	}
	n, err := l.ReadCloser.Read(p)
	l.left -= int64(n)
	if l.left < 0 {
		return 0, faultf(ErrUnreachable, "the registry sent more than it said or more than %d MiB of manifest", maxManifest>>20)
	}
	return n, err //nolint:wrapcheck // io.EOF has to stay what it is
}
