package pull

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// RegistryScheme starts the address of a chart in an OCI registry.
const RegistryScheme = "oci://"

// chartLayer is what Helm stores the packed chart as.
const chartLayer types.MediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"

// ErrNoChart says that a registry has something else under the name of a chart.
var ErrNoChart = errors.New("not a Helm chart")

// Registry reads charts from OCI registries. The zero value is ready, and has no credentials.
type Registry struct {
	// Keychain has the credentials for registries; nil for none.
	Keychain authn.Keychain
	// Unpinned takes the archive that is there, whatever its digest is.
	Unpinned bool
	// AllowHTTP also asks registries that speak no TLS.
	AllowHTTP bool
	// Transport sends the requests; nil is that of the standard library.
	Transport http.RoundTripper
	// Timeout limits each download. The default is 30 seconds.
	Timeout time.Duration
}

// Archive downloads a version of the chart at an address, such as oci://registry.example.com/charts/orbit. The digest is the
// SHA-256 in hex of the archive, or of its manifest, which Helm prints when it pushes or pulls.
func (r Registry) Archive(ctx context.Context, address, version, digest string) ([]byte, error) {
	// A tag has no plus sign, so Helm writes an underscore.
	found, err := r.Resolve(ctx, address+":"+strings.ReplaceAll(version, "+", "_"), "")
	if err != nil {
		return nil, err
	}
	if !r.Unpinned && digest != found.Digest && digest != found.Manifest {
		return nil, fmt.Errorf("%w: the archive has SHA-256 %s, and its manifest %s", ErrDigest, found.Digest, found.Manifest)
	}
	return found.Download(ctx)
}

// Versions lists the versions of the chart at an address, ascending.
func (r Registry) Versions(ctx context.Context, address string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout())
	defer cancel()
	repository, err := name.NewRepository(strings.TrimPrefix(address, RegistryScheme), r.options()...)
	if err != nil {
		return nil, fmt.Errorf("%w: expected %sHOST/PATH", ErrAddress, RegistryScheme)
	}
	puller, err := r.puller(repository)
	if err != nil {
		return nil, err
	}
	tags, err := puller.List(ctx, repository)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", repository.RegistryStr(), withoutBody(err))
	}
	for i, tag := range tags {
		tags[i] = strings.ReplaceAll(tag, "_", "+")
	}
	// As for Helm and Flux, tags such as 1.2 or 20240101 are not versions.
	return chart.SortVersions(slices.DeleteFunc(tags, func(tag string) bool { return !chart.IsVersion(tag) })), nil
}

func (r Registry) options() []name.Option {
	if r.AllowHTTP {
		return []name.Option{name.StrictValidation, name.Insecure}
	}
	return []name.Option{name.StrictValidation}
}

func (r Registry) timeout() time.Duration { return cmp.Or(r.Timeout, requestTime) }

func (r Registry) puller(repository name.Repository) (*remote.Puller, error) {
	inner, credentials := r.Transport, remote.WithAuth(authn.Anonymous)
	if inner == nil {
		inner = http.DefaultTransport
	}
	if r.Keychain != nil {
		credentials = remote.WithAuthFromKeychain(r.Keychain)
	}

	guarded := guard{inner: Retrying(inner), plain: r.AllowHTTP}
	puller, err := remote.NewPuller(credentials,
		remote.WithTransport(pageLinks{inner: guarded, expectedScheme: repository.Scheme()}),
		remote.WithRetryStatusCodes(http.StatusRequestTimeout))
	if err != nil {
		return nil, fmt.Errorf("prepare the download: %w", err)
	}
	return puller, nil
}

// readLayer reads a layer; the library checks its digest.
func readLayer(ctx context.Context, puller *remote.Puller, from name.Digest) ([]byte, error) {
	layer, err := puller.Layer(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("read the archive: %w", err)
	}
	stream, err := layer.Compressed()
	if err != nil {
		return nil, fmt.Errorf("read the archive: %w", err)
	}
	defer func() { _ = stream.Close() }()
	packed, err := io.ReadAll(io.LimitReader(stream, maxArchive+1))
	if err != nil {
		return nil, fmt.Errorf("read the archive: %w", err)
	}
	if len(packed) > maxArchive {
		return nil, fmt.Errorf("%w: more than %d MiB", ErrTooLarge, maxArchive>>20)
	}
	return packed, nil
}

// withoutBody keeps of an answer its status: the library repeats its text and the address of the request.
func withoutBody(err error) error {
	// If the library has also tried plain HTTP, the answer to that attempt would hide the cause.
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return untrusted
	}
	if answered, ok := errors.AsType[*transport.Error](err); ok {
		if answered.StatusCode == http.StatusNotFound && len(answered.Errors) > 0 { // Without an error code it may be a proxy.
			return ErrMissing
		}
		return fmt.Errorf("the registry %w", StatusError(answered.StatusCode))
	}
	if strings.Contains(err.Error(), "HTTP response to HTTPS client") {
		return ErrPlainHTTP
	}
	if strings.Contains(err.Error(), "SSRF protection: redirect") {
		return ErrPrivateRedirect
	}
	return withoutAddress(err)
}
