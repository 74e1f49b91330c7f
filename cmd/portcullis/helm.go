package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"

	helmcli "helm.sh/helm/v4/pkg/cli"
	"helm.sh/helm/v4/pkg/downloader"
	"helm.sh/helm/v4/pkg/getter"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull/once"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// helmClient downloads with Helm's own code, so it uses the repositories, logins, plugins and cache
// that "helm upgrade" uses.
type helmClient struct {
	cli.HelmDownload
	settings *helmcli.EnvSettings
	getters  getter.Providers
	// interrupted ends the wait for a download, since Helm's functions take no context.
	interrupted <-chan struct{}
}

func newHelmClient(ctx context.Context, flags cli.HelmDownload) workspace.HelmClient {
	settings := helmcli.New()
	settings.RepositoryConfig = cmp.Or(flags.RepositoryConfig, settings.RepositoryConfig)
	settings.RepositoryCache = cmp.Or(flags.RepositoryCache, settings.RepositoryCache)
	settings.RegistryConfig = cmp.Or(flags.RegistryConfig, settings.RegistryConfig)
	settings.KubeConfig = flags.KubeConfig // Without the flag, client-go reads KUBECONFIG, which may be a list.
	settings.KubeContext = cmp.Or(flags.KubeContext, settings.KubeContext)
	if flags.ReleaseNamespace != "" {
		settings.SetNamespace(flags.ReleaseNamespace)
	}
	return helmClient{HelmDownload: flags, settings: settings, getters: findGetters(settings), interrupted: ctx.Done()}
}

// findGetters returns Helm's getters and those of its plugins. A plugin runs $HELM_BIN, which
// Helm's code always takes from os.Args.
func findGetters(settings *helmcli.EnvSettings) getter.Providers {
	own := os.Args[0]
	defer func() { os.Args[0] = own }()
	os.Args[0] = cmp.Or(os.Getenv("HELM_BIN"), "helm")
	return getter.All(settings)
}

func (h helmClient) Namespace() string { return h.settings.Namespace() }

func (h helmClient) Chart(reference, version string) (*chart.Chart, error) {
	packed, err := h.await(func() ([]byte, error) { return h.download(reference, version) })
	if err != nil {
		return nil, err
	}
	return chart.FromArchive(packed, chart.DefaultLimits())
}

func (h helmClient) File(address string) ([]byte, error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return nil, errors.New("the address is invalid")
	}

	return h.await(func() ([]byte, error) {
		client, err := h.getters.ByScheme(parsed.Scheme)
		if err != nil {
			return nil, err
		}
		content, err := client.Get(address, getter.WithURL(address))
		if err != nil {
			return nil, err
		}
		return content.Bytes(), nil
	})
}

// urlQuery matches the query of an address in one of Helm's errors. It may hold a token.
var urlQuery = regexp.MustCompile(`(://[^\s"?]*)\?[^\s"]*`)

// pluginDump matches the Go struct that Helm prints in place of the name of a plugin.
var pluginDump = regexp.MustCompile(`(?s)plugin &\{.* failed to invoke: `)

func (h helmClient) await(download func() ([]byte, error)) ([]byte, error) {
	var content []byte
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		content, err = download()
	}()
	select {
	case <-h.interrupted:
		return nil, errors.New("interrupted")
	case <-done:
	}
	if err != nil {
		message := pluginDump.ReplaceAllString(err.Error(), "")
		return nil, errors.New(urlQuery.ReplaceAllString(message, "$1"))
	}

	return content, nil
}

func (h helmClient) download(reference, version string) ([]byte, error) {
	login := getter.WithBasicAuth(h.Username, h.Password)
	if h.Repo != "" {
		var err error
		reference, err = repo.FindChartInRepoURL(
			h.Repo,
			reference,
			h.getters,
			repo.WithChartVersion(version),
			repo.WithUsernamePassword(h.Username, h.Password),
			repo.WithPassCredentialsAll(h.PassCredentials),
			repo.WithClientTLS(
				h.CertFile,
				h.KeyFile,
				h.CAFile,
			),
			repo.WithInsecureSkipTLSVerify(h.InsecureSkipTLSVerify),
		)
		if err != nil {
			return nil, err
		}
		if !h.PassCredentials && !sameServer(h.Repo, reference) {
			login = getter.WithBasicAuth("", "")
		}
	}

	registries, err := h.registryClient()
	if err != nil {
		return nil, err
	}

	charts := downloader.ChartDownloader{
		Out:              io.Discard,
		Getters:          h.getters,
		RegistryClient:   registries,
		RepositoryConfig: h.settings.RepositoryConfig,
		RepositoryCache:  h.settings.RepositoryCache,
		ContentCache:     h.settings.ContentCache,
		Options: []getter.Option{
			login,
			getter.WithPassCredentialsAll(h.PassCredentials),
			getter.WithPlainHTTP(h.PlainHTTP),
			getter.WithRegistryClient(registries),
			getter.WithTLSClientConfig(
				h.CertFile,
				h.KeyFile,
				h.CAFile,
			),
			getter.WithInsecureSkipVerifyTLS(h.InsecureSkipTLSVerify),
		},
	}
	if h.Verify {
		home, _ := os.UserHomeDir() // Without one, the keyring is not found.
		charts.Verify = downloader.VerifyAlways
		charts.Keyring = cmp.Or(
			h.Keyring,
			filepath.Join(cmp.Or(os.Getenv("GNUPGHOME"), filepath.Join(home, ".gnupg")), "pubring.gpg"),
		)
	}

	archive, _, err := charts.DownloadToCache(reference, version)
	if err != nil && h.Repo == "" && !hasScheme(reference) {
		return nil, fmt.Errorf(
			`%w; run "helm repo add" and "helm repo update", or pass the chart's name with --repo URL`,
			err,
		)
	}
	if err != nil {
		return nil, err
	}

	return os.ReadFile(archive)
}

func (h helmClient) registryClient() (*registry.Client, error) {
	tls := once.Repository{
		CAFile:        h.CAFile,
		CertFile:      h.CertFile,
		KeyFile:       h.KeyFile,
		SkipTLSVerify: h.InsecureSkipTLSVerify,
	}
	transport, err := tls.Transport(http.DefaultTransport)
	if err != nil {
		return nil, err
	}

	options := []registry.ClientOption{
		registry.ClientOptWriter(
			io.Discard,
		),
		registry.ClientOptEnableCache(true),
		registry.ClientOptHTTPClient(&http.Client{Transport: transport}),
		registry.ClientOptCredentialsFile(
			h.settings.RegistryConfig,
		),
		registry.ClientOptBasicAuth(h.Username, h.Password),
	}
	if h.PlainHTTP {
		options = append(options, registry.ClientOptPlainHTTP())
	}

	return registry.NewClient(options...)
}

func hasScheme(reference string) bool {
	parsed, err := url.Parse(reference)
	return err == nil && parsed.Scheme != ""
}

func sameServer(a, b string) bool {
	first, errFirst := url.Parse(a)
	second, errSecond := url.Parse(b)
	return errFirst == nil && errSecond == nil && first.Scheme == second.Scheme && first.Host == second.Host
}
