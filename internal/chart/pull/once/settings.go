package once

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// Repository is an entry of Helm's repositories.yaml, which "helm repo add" writes.
// The Puller uses these entries to reach private repositories with the same credentials and TLS settings as Helm.
type Repository struct {
	Name          string `json:"name"`
	URL           string `json:"url"`
	Username      string `json:"username"`
	Password      string `json:"password"`
	CAFile        string `json:"caFile"`
	CertFile      string `json:"certFile"`
	KeyFile       string `json:"keyFile"`
	SkipTLSVerify bool   `json:"insecure_skip_tls_verify"`
	// PassCredentials also sends the credentials to other hosts on which the index lists archives.
	PassCredentials bool `json:"pass_credentials_all"`
}

// address returns the URL of a repository without a trailing slash. It resolves Helm's aliases @name and alias:name.
func (p *Puller) address(repository string) (string, error) {
	alias := strings.TrimPrefix(repository, "@")
	alias = strings.TrimPrefix(alias, "alias:")
	if alias == repository { // Without either prefix, it is a URL already.
		return strings.TrimRight(repository, "/"), nil
	}

	for _, entry := range p.options.Repositories {
		if entry.Name == alias {
			return strings.TrimRight(entry.URL, "/"), nil
		}
	}

	return "", fmt.Errorf(`no repository named %q; add it with "helm repo add NAME URL"`, alias)
}

// openRepository returns a client for a chart repository, with Helm's credentials and TLS settings for its URL.
func (p *Puller) openRepository(repositoryURL string) (*pull.Repository, error) {
	settings := p.findSettings(repositoryURL)

	transport, err := settings.Transport(p.options.Transport)
	if err != nil {
		return nil, fmt.Errorf("use the TLS settings of Helm repository %q: %w", settings.Name, err)
	}

	repository, err := pull.NewRepository(repositoryURL, p.options.AllowHTTP, pull.Retrying(transport))
	if err != nil {
		return nil, err
	}

	repository.Timeout = p.options.Timeout
	if settings.Username != "" {
		repository.SetCredentials(url.UserPassword(settings.Username, settings.Password), settings.PassCredentials)
	}
	return repository, nil
}

// findSettings returns Helm's entry for a URL, or the zero Repository.
// If the URL was added several times, it takes the first entry with a username, or else the last entry.
func (p *Puller) findSettings(repositoryURL string) Repository {
	var lastMatch Repository
	for _, entry := range p.options.Repositories {
		if strings.TrimRight(entry.URL, "/") != repositoryURL {
			continue
		}
		if entry.Username != "" {
			return entry
		}
		lastMatch = entry
	}

	return lastMatch
}

// Transport returns a copy of base that uses the TLS settings of the repository.
// It returns base itself if the repository has no TLS settings, or if base is not an *http.Transport.
func (r Repository) Transport(base http.RoundTripper) (http.RoundTripper, error) {
	hasTLSSettings := r.CAFile != "" || r.CertFile != "" || r.SkipTLSVerify
	baseTransport, isConfigurable := base.(*http.Transport)
	if !hasTLSSettings || !isConfigurable {
		return base, nil
	}

	config, err := r.loadTLSConfig()
	if err != nil {
		return nil, err
	}

	transport := baseTransport.Clone()
	transport.TLSClientConfig = config
	return transport, nil
}

// loadTLSConfig reads the CA and the client certificate of the repository, both of which are optional.
func (r Repository) loadTLSConfig() (*tls.Config, error) {
	config := &tls.Config{InsecureSkipVerify: r.SkipTLSVerify} //nolint:gosec // the user chose it with "helm repo add"

	if r.CAFile != "" {
		caPEM, err := os.ReadFile(r.CAFile)
		if err != nil {
			return nil, fmt.Errorf("read the CA: %w", err)
		}

		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(caPEM) {
			return nil, fmt.Errorf("%s has no PEM certificate", r.CAFile)
		}
	}

	if r.CertFile != "" {
		certificate, err := tls.LoadX509KeyPair(r.CertFile, r.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("read the client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{certificate}
	}

	return config, nil
}
