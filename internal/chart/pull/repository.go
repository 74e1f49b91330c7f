package pull

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// ErrAddress says that a text is not the address of a repository. It does not repeat the text, which may hold a password.
var ErrAddress = errors.New("invalid address, expected https://HOST/PATH")

// Repository is an index repository: an index.yaml and the archives it lists, over HTTP.
type Repository struct {
	// Timeout limits each download. The default is 30 seconds.
	Timeout time.Duration

	// base has no credentials, and a path that ends in a slash.
	base   *url.URL
	client *http.Client
}

// NewRepository returns the repository at an address, which may hold a user and a password. Plain HTTP is refused unless
// allowHTTP is set. A nil transport is that of the standard library.
func NewRepository(address string, allowHTTP bool, transport http.RoundTripper) (*Repository, error) {
	base, err := url.Parse(address)
	if err != nil || base.Host == "" || base.Scheme != "https" && base.Scheme != "http" {
		return nil, ErrAddress
	}
	if base.Scheme == "http" && !allowHTTP {
		return nil, fmt.Errorf("%s: %w", base.Host, ErrPlainHTTP)
	}
	if transport == nil {
		transport = http.DefaultTransport
	}
	user := base.User
	base.User, base.Fragment = nil, ""
	base = base.JoinPath("/")
	return &Repository{base: base, client: &http.Client{
		Transport:     guard{inner: transport, plain: allowHTTP, origin: base, user: user},
		CheckRedirect: checkRedirect,
	}}, nil
}

// SetCredentials replaces the credentials of the address. With everywhere, archives on other hosts get them too, as with Helm's
// --pass-credentials. It must be called before the first request.
func (r *Repository) SetCredentials(user *url.Userinfo, everywhere bool) {
	if g, ok := r.client.Transport.(guard); ok {
		g.user, g.everywhere = user, everywhere
		r.client.Transport = g
	}
}

// String returns the address without anything that may be a credential.
func (r *Repository) String() string {
	shown := *r.base
	shown.RawQuery = ""
	return shown.String()
}

// Index reads what the repository lists of a chart. With the index that was read last, the server may answer that nothing
// changed; the result is then the same pointer.
func (r *Repository) Index(ctx context.Context, chart string, last *Index) (*Index, error) {
	header := http.Header{}
	if last != nil {
		setIf(header, "If-None-Match", last.etag)
		setIf(header, "If-Modified-Since", last.modified)
	}
	from, err := r.resolve("index.yaml")
	if err != nil {
		return nil, err
	}
	got, err := r.get(ctx, from, maxIndex, header)
	if err != nil {
		return nil, err
	}
	if got.unchanged && last != nil {
		return last, nil
	}
	index, err := Listing{host: from.Host, text: got.body}.Index(chart)
	if err != nil {
		return nil, err
	}
	index.etag, index.modified = got.header.Get("ETag"), got.header.Get("Last-Modified")
	return index, nil
}

// Listing is what a repository lists of all its charts.
type Listing struct {
	host string
	text []byte
}

// Listing reads what the repository lists, for a caller that wants several charts.
func (r *Repository) Listing(ctx context.Context) (Listing, error) {
	from, err := r.resolve("index.yaml")
	if err != nil {
		return Listing{}, err
	}
	got, err := r.get(ctx, from, maxIndex, http.Header{})
	return Listing{from.Host, got.body}, err
}

// Index returns the part about a chart.
func (l Listing) Index(chart string) (*Index, error) {
	index, err := readIndex(l.text, chart)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", l.host, err)
	}
	return index, nil
}

func setIf(header http.Header, name, value string) {
	if value != "" {
		header.Set(name, value)
	}
}

// Archive downloads a packed chart and compares it with the digest of the index.
func (r *Repository) Archive(ctx context.Context, e Entry) ([]byte, error) {
	packed, err := r.file(ctx, e, "", maxArchive)
	if err != nil {
		return nil, fmt.Errorf("download the archive: %w", err)
	}
	if got := Digest(packed); e.Digest != "" && got != e.Digest {
		return nil, fmt.Errorf("%w: the archive has SHA-256 %s, and the index lists %s", ErrDigest, got, e.Digest)
	}
	return packed, nil
}

// Provenance downloads the signature of a packed chart. The error is ErrUnsigned when the repository has none.
func (r *Repository) Provenance(ctx context.Context, e Entry) ([]byte, error) {
	signature, err := r.file(ctx, e, provenanceSuffix, maxProvenance)
	if errors.Is(err, ErrMissing) {
		return nil, ErrUnsigned
	}
	if err != nil {
		return nil, fmt.Errorf("download the signature: %w", err)
	}
	return signature, nil
}

func (r *Repository) file(ctx context.Context, e Entry, suffix string, limit int64) ([]byte, error) {
	from, err := r.resolve(e.address)
	if err != nil {
		return nil, err
	}
	from.Path, from.RawPath = from.Path+suffix, from.EscapedPath()+suffix // %2F is not a slash.

	got, err := r.get(ctx, from, limit, http.Header{
		// Helm sends this header. Without it, some servers answer with a description of the file in JSON.
		"Accept": {"application/gzip,application/octet-stream"},
		// A server that takes .tgz for the encoding of a .tar would otherwise have it unpacked on the way.
		"Accept-Encoding": {"identity"},
	})
	return got.body, err
}

func (r *Repository) get(ctx context.Context, from *url.URL, limit int64, header http.Header) (answer, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(r.Timeout, requestTime))
	defer cancel()

	return get(ctx, r.client, from, limit, header)
}

// resolve returns the address of a file. One that is relative has the query of the repository, as with Helm.
func (r *Repository) resolve(address string) (*url.URL, error) {
	file, err := url.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("%s lists an archive with an %w", r.base.Host, ErrAddress)
	}
	to := r.base.ResolveReference(file)
	if !file.IsAbs() && file.Host == "" && to.RawQuery == "" {
		to.RawQuery = r.base.RawQuery
	}
	return to, nil
}

// Digest returns the SHA-256 of an archive in hex, as an index lists it.
func Digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
