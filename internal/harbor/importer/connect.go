package importer

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const requestTimeout = 30 * time.Second

// Connect returns a Harbor client that can only read. It verifies the credentials first, because Harbor answers
// some list requests with just the public entries, and no error, when the password is wrong.
func Connect(ctx context.Context, options Options) (*harborclient.Client, error) {
	if strings.ContainsAny(options.URL, "@?#") {
		return nil, errors.New("the URL of Harbor must not contain credentials, a query or a fragment")
	}

	transport, err := newTransport(options)
	if err != nil {
		return nil, err
	}

	username := options.Username
	if options.Bearer {
		username = "" // Without a name, the client does not use basic authentication.
	}

	session := harborclient.NewSession(time.Now) //nolint:forbidigo // It is compared with a timeout in real time.
	client, err := harborclient.New(harborclient.Options{
		BaseURL:   options.URL,
		Username:  username,
		Password:  options.Password,
		Session:   session,
		Timeout:   requestTimeout,
		Transport: readOnlyTransport{next: transport},
	})
	if err != nil {
		return nil, wrapLoginError(err, options.URL, username)
	}

	if err := client.CheckLogin(ctx); err != nil {
		return nil, wrapLoginError(err, options.URL, username)
	}

	return client, nil
}

// newTransport returns a transport with the CAs, headers and bearer token of the options.
func newTransport(options Options) (http.RoundTripper, error) {
	rootCAs, err := loadRootCAs(options.CABundle)
	if err != nil {
		return nil, err
	}

	bearerToken := ""
	if options.Bearer {
		bearerToken = options.Password
	}

	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		MaxIdleConnsPerHost: harborclient.MaxInFlight,
		IdleConnTimeout:     requestTimeout,
		TLSClientConfig:     &tls.Config{RootCAs: rootCAs, MinVersion: tls.VersionTLS12},
	}
	return harborclient.WithHeaders(harborclient.WithRedirectCheck(transport), options.Headers, bearerToken)
}

// loadRootCAs returns the system's CAs together with the certificates in caBundle, which may be empty.
func loadRootCAs(caBundle string) (*x509.CertPool, error) {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool() // The bundle alone may be enough.
	}

	if caBundle != "" && !pool.AppendCertsFromPEM([]byte(caBundle)) {
		return nil, errors.New("the CA file contains no PEM certificate")
	}
	if strings.Contains(caBundle, "PRIVATE KEY") {
		return nil, errors.New("the CA file contains a private key; " +
			"it is copied into the HarborConnection, so pass only certificates")
	}

	return pool, nil
}

// wrapLoginError adds the Harbor and the account to an error.
func wrapLoginError(err error, address, username string) error {
	// The client's own advice names a field of the HarborConnection, but the CLI takes a flag.
	if _, isUntrusted := errors.AsType[x509.UnknownAuthorityError](err); isUntrusted {
		err = errors.New("the certificate is not trusted; pass its CA with --ca-file")
	}
	return fmt.Errorf("log in to %s as %q: %w", address, cmp.Or(username, "bearer token"), err)
}

// readOnlyTransport refuses every request that could change Harbor.
type readOnlyTransport struct {
	next http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t readOnlyTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method != http.MethodGet && request.Method != http.MethodHead {
		return nil, errors.New("this command only reads")
	}
	return t.next.RoundTrip(request) //nolint:wrapcheck // the client classifies the errors of its transport
}
