package once

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// Repository is an entry of Helm's repositories.yaml.
type Repository struct {
	Name            string `json:"name"`
	URL             string `json:"url"`
	Username        string `json:"username"`
	Password        string `json:"password"`
	CAFile          string `json:"caFile"`
	CertFile        string `json:"certFile"`
	KeyFile         string `json:"keyFile"`
	SkipTLSVerify   bool   `json:"insecure_skip_tls_verify"`
	PassCredentials bool   `json:"pass_credentials_all"`
}

// address returns the URL of a repository that may be given as @name or alias:name.
func (p *Puller) address(repository string) (string, error) {
	name := strings.TrimPrefix(strings.TrimPrefix(repository, "@"), "alias:")
	if name != repository {
		i := slices.IndexFunc(p.options.Repositories, func(r Repository) bool { return r.Name == name })
		if i < 0 {
			return "", fmt.Errorf(`no repository named %q; add it with "helm repo add"`, name)
		}
		repository = p.options.Repositories[i].URL
	}
	return strings.TrimRight(repository, "/"), nil
}

// open returns the chart repository at an address, with Helm's settings for it.
func (p *Puller) open(address string) (*pull.Repository, error) {
	var settings Repository
	for _, r := range p.options.Repositories {
		if strings.TrimRight(r.URL, "/") == address && settings.Username == "" {
			settings = r
		}
	}

	transport, err := settings.Transport(p.options.Transport)
	if err != nil {
		return nil, fmt.Errorf("use the TLS settings of Helm repository %q: %w", settings.Name, err)
	}

	repository, err := pull.NewRepository(address, p.options.AllowHTTP, pull.Retrying{Transport: transport})
	if err == nil && settings.Username != "" {
		repository.SetCredentials(url.UserPassword(settings.Username, settings.Password), settings.PassCredentials)
	}

	return repository, err
}

// Transport returns a transport with the TLS settings of the repository.
func (r Repository) Transport(base http.RoundTripper) (http.RoundTripper, error) {
	standard, ok := base.(*http.Transport)
	if !ok || (r.CAFile == "" && r.CertFile == "" && !r.SkipTLSVerify) {
		return base, nil
	}

	config := &tls.Config{InsecureSkipVerify: r.SkipTLSVerify} //nolint:gosec // the user chose it with "helm repo add"
	if r.CAFile != "" {
		text, err := os.ReadFile(r.CAFile)
		if err != nil {
			return nil, fmt.Errorf("read the CA: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s has no PEM certificate", r.CAFile)
		}
	}
	if r.CertFile != "" {
		pair, err := tls.LoadX509KeyPair(r.CertFile, r.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("read the client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}

	own := standard.Clone()
	own.TLSClientConfig = config
	return own, nil
}
