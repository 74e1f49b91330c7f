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

// readOnly sends no request that could change Harbor.
type readOnly struct{ http.RoundTripper }

func (t readOnly) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return nil, errors.New("this command only reads")
	}
	return t.RoundTripper.RoundTrip(r) //nolint:wrapcheck // the client looks at the cause
}

// Connect returns a client that only reads. It checks the login first: Harbor answers some lists
// with only the public entries when the password is wrong.
func Connect(ctx context.Context, options Options) (*harborclient.Client, error) {
	if strings.ContainsAny(options.URL, "@?#") {
		return nil, errors.New("the URL of Harbor must not contain credentials, a query or a fragment")
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if options.CABundle != "" && !roots.AppendCertsFromPEM([]byte(options.CABundle)) {
		return nil, errors.New("the CA file contains no PEM certificate")
	}
	if strings.Contains(options.CABundle, "PRIVATE KEY") {
		return nil, errors.New(
			"the CA file contains a private key; it is copied into the HarborConnection, so pass only certificates",
		)
	}

	token := ""
	if options.Bearer {
		token = options.Password
		options.Username = ""
	}

	transport, err := harborclient.WithHeaders(&http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		MaxIdleConnsPerHost: projectsAtOnce,
		IdleConnTimeout:     requestTimeout,
		TLSClientConfig:     &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
	}, options.Headers, token)
	if err != nil {
		return nil, err
	}

	client, err := harborclient.New(harborclient.Options{
		BaseURL:   options.URL,
		Username:  options.Username,
		Password:  options.Password,
		Timeout:   requestTimeout,
		Transport: readOnly{transport},
	})
	if err == nil {
		err = client.CheckLogin(ctx)
	}
	if _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); untrusted {
		err = errors.New("the certificate is not trusted; pass its CA with --ca-file")
	}
	if err != nil {
		return nil, fmt.Errorf("log in to %s as %q: %w", options.URL, cmp.Or(options.Username, "bearer token"), err)
	}

	return client, nil
}
