package pull

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	// HelmTimeout is how long Helm waits for an index or an archive.
	HelmTimeout = 120 * time.Second
	// requestTime is how long one request may take, with its answer, unless the caller sets a timeout.
	requestTime = 30 * time.Second
	// maxRedirects is how many redirects one request follows.
	maxRedirects = 5
	// maxIndex, maxArchive, maxFile and maxProvenance are the largest answers that are read, in bytes.
	maxIndex      = 64 << 20
	maxFile       = 32 << 20
	maxArchive    = 64 << 20
	maxProvenance = 1 << 20
)

// What can be wrong with a download.
var (
	// ErrPlainHTTP says that a request would go out without TLS.
	ErrPlainHTTP = errors.New("plain HTTP is not allowed")
	// ErrInsecureRedirect is ErrPlainHTTP for a redirect that gives up TLS, which no setting allows.
	ErrInsecureRedirect = fmt.Errorf("%w", ErrPlainHTTP)
	// ErrPrivateRedirect says that a registry redirects to another host by its private IP address.
	ErrPrivateRedirect = errors.New("a redirect to a private IP address is not allowed")
	// ErrRedirects says that a server redirects too often, or to an address that cannot be read.
	ErrRedirects = errors.New("too many or invalid redirects")
	// ErrTooLarge says that an answer is longer than what is read of it.
	ErrTooLarge = errors.New("too large")
	// ErrDigest says that an archive is not the one that is listed or pinned.
	ErrDigest = errors.New("wrong digest")
	// ErrMissing says that the server does not have the file.
	ErrMissing = errors.New("file not found")
)

// StatusError is an HTTP status that a download cannot use.
type StatusError int

// Error returns a sentence without a subject, to be put behind the server.
func (e StatusError) Error() string {
	return fmt.Sprintf("answered %d %s", int(e), http.StatusText(int(e)))
}

// guard refuses plain HTTP unless it is allowed, and shows credentials to the host they are for and to no other.
type guard struct {
	inner http.RoundTripper
	plain bool
	// origin is the repository, user its credentials; nil for none.
	origin *url.URL
	user   *url.Userinfo
	// everywhere also shows them to other hosts that the index names, though not to the target of a redirect.
	everywhere bool
}

// RoundTrip sends the request.
func (g guard) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Scheme != "https" && !g.plain {
		return nil, ErrPlainHTTP
	}
	if g.user != nil && (g.everywhere && request.Response == nil || sameOrigin(request.URL, g.origin)) {
		password, _ := g.user.Password()
		request = request.Clone(request.Context())
		request.SetBasicAuth(g.user.Username(), password)
	}
	return g.inner.RoundTrip(request) //nolint:wrapcheck // a round tripper hands on the error of the one below it
}

func sameOrigin(a, b *url.URL) bool { return a.Scheme == b.Scheme && strings.EqualFold(a.Host, b.Host) }

// checkRedirect follows a few redirects, and none that gives up TLS.
func checkRedirect(next *http.Request, before []*http.Request) error {
	if len(before) > maxRedirects {
		return ErrRedirects
	}
	if next.URL.Scheme != "https" && before[len(before)-1].URL.Scheme == "https" {
		return fmt.Errorf("redirect to %s: %w", next.URL.Host, ErrInsecureRedirect)
	}
	// The address of a repository may hold a token that the next host has no use for.
	next.Header.Del("Referer")
	return nil
}

// answer is what a server said.
type answer struct {
	body   []byte
	header http.Header
	// unchanged says that the body is the one the request knew.
	unchanged bool
}

// get reads one file of at most limit bytes. Errors name the host and never the address: that may hold credentials.
func get(ctx context.Context, client *http.Client, from *url.URL, limit int64, header http.Header) (answer, error) {
	got, err := getOnce(ctx, client, from, limit, header.Clone())
	if isDropped(err) {
		return getOnce(ctx, client, from, limit, header)
	}

	return got, err
}

func getOnce(ctx context.Context, client *http.Client, from *url.URL, limit int64, header http.Header) (answer, error) {
	// With http.NoBody in place of nil, Retrying would not repeat the request.
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, from.String(), nil)
	if err != nil {
		return answer{}, fmt.Errorf("request to %s: %w", from.Host, ErrAddress)
	}
	request.Header = header
	request.Header.Set("User-Agent", "portcullis")
	response, err := client.Do(request)
	if err != nil {
		return answer{}, fmt.Errorf("%s: %w", from.Host, withoutAddress(err))
	}
	defer func() { _ = response.Body.Close() }()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusNotModified:
		return answer{unchanged: true}, nil
	case http.StatusNotFound:
		return answer{}, fmt.Errorf("%s: %w", from.Host, ErrMissing)
	default:
		return answer{}, fmt.Errorf("%s %w", from.Host, StatusError(response.StatusCode))
	}
	tooLarge := fmt.Errorf("%s: %w: more than %d MiB", from.Host, ErrTooLarge, limit>>20)
	if response.ContentLength > limit {
		return answer{}, tooLarge
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, limit+1))
	if err != nil {
		return answer{}, fmt.Errorf("%s: %w", from.Host, withoutAddress(err))
	}
	if int64(len(body)) > limit {
		return answer{}, tooLarge
	}
	return answer{body: body, header: response.Header}, nil
}

// withoutAddress takes the address off an error of a request. Signed addresses of object storage are credentials.
func withoutAddress(err error) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no complete answer in time: %w", context.DeadlineExceeded)
	case strings.Contains(err.Error(), "Location"):
		return ErrRedirects
	}
	return err
}

// File downloads a file of any server, such as a schema that a chart refers to. A nil transport is that of the standard library.
func File(ctx context.Context, address string, allowHTTP bool, transport http.RoundTripper) ([]byte, error) {
	from, err := url.Parse(address)
	if err != nil || from.Host == "" {
		return nil, ErrAddress
	}
	if transport == nil {
		transport = http.DefaultTransport
	}
	client := &http.Client{Transport: guard{inner: Retrying(transport), plain: allowHTTP}, CheckRedirect: checkRedirect}

	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()

	got, err := get(ctx, client, from, maxFile, http.Header{})
	return got.body, err
}
