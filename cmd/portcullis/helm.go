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

// helmClient downloads charts and values files for "portcullis helm". It calls Helm's own code, so it uses the same
// repositories, logins, plugins and cache as "helm upgrade".
type helmClient struct {
	flags    cli.HelmDownload
	settings *helmcli.EnvSettings
	getters  getter.Providers
	// interrupted is closed when the command is canceled.
	interrupted <-chan struct{}
}

// newHelmClient returns a client with the settings of Helm's environment variables, overridden by the flags.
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

	return helmClient{flags: flags, settings: settings, getters: findGetters(settings), interrupted: ctx.Done()}
}

// findGetters returns Helm's built-in downloaders and its downloader plugins.
func findGetters(settings *helmcli.EnvSettings) getter.Providers {
	// Plugins call Helm through $HELM_BIN, which Helm's code sets from os.Args[0]. It must not point to this program.
	programName := os.Args[0]
	defer func() { os.Args[0] = programName }()
	os.Args[0] = cmp.Or(os.Getenv("HELM_BIN"), "helm")

	return getter.All(settings)
}

// Namespace returns the release's namespace from the flag, $HELM_NAMESPACE or the kubeconfig.
func (h helmClient) Namespace() string { return h.settings.Namespace() }

// Chart downloads a chart from a repository or an OCI registry. An empty version selects the newest version.
func (h helmClient) Chart(reference, version string) (*chart.Chart, error) {
	archive, err := h.runInterruptibly(func() ([]byte, error) { return h.downloadChart(reference, version) })
	if err != nil {
		return nil, err
	}
	return chart.FromArchive(archive, chart.DefaultLimits())
}

// File downloads the content of a URL, such as a remote values file.
func (h helmClient) File(address string) ([]byte, error) {
	parsed, err := url.Parse(address)
	if err != nil {
		// The parser's error would quote the address, which may contain credentials.
		return nil, errors.New("the address is invalid")
	}

	return h.runInterruptibly(func() ([]byte, error) {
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

// runInterruptibly runs a download and sanitizes its error. Helm's functions take no context, so the download runs in
// the background and is abandoned if the command is canceled.
func (h helmClient) runInterruptibly(download func() ([]byte, error)) ([]byte, error) {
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
		return nil, sanitizeHelmError(err)
	}
	return content, nil
}

var (
	// urlQuery matches a URL up to the end of its query, as in "://host/values.yaml?token=x". Group 1 omits the query.
	urlQuery = regexp.MustCompile(`(://[^\s"?]*)\?[^\s"]*`)
	// pluginDump matches "plugin &{...} failed to invoke: ", where Helm prints a Go struct in place of a plugin's name.
	pluginDump = regexp.MustCompile(`(?s)plugin &\{.* failed to invoke: `)
)

// sanitizeHelmError removes struct dumps from an error, and URL queries, which may hold a token.
func sanitizeHelmError(err error) error {
	message := pluginDump.ReplaceAllString(err.Error(), "")
	return errors.New(urlQuery.ReplaceAllString(message, "$1"))
}

// downloadChart downloads a chart into Helm's cache and returns the archive.
func (h helmClient) downloadChart(reference, version string) ([]byte, error) {
	registryClient, err := h.newRegistryClient(reference)
	if err != nil {
		return nil, err
	}

	credentials := getter.WithBasicAuth(h.flags.Username, h.flags.Password)
	if h.flags.Repo != "" {
		chartURL, err := h.findChartURL(reference, version)
		if err != nil {
			return nil, err
		}
		reference = chartURL

		// The index can point to another server, which gets the credentials only with --pass-credentials.
		if !h.flags.PassCredentials && !isSameServer(h.flags.Repo, chartURL) {
			credentials = getter.WithBasicAuth("", "")
		}
	}

	archivePath, _, err := h.newDownloader(registryClient, credentials).DownloadToCache(reference, version)
	if err != nil {
		usesRepoAlias := h.flags.Repo == "" && !hasScheme(reference)
		if usesRepoAlias {
			return nil, fmt.Errorf(`%w; run "helm repo add NAME URL" and "helm repo update", `+
				`or pass the chart's name with --repo URL`, err)
		}
		return nil, err
	}

	return os.ReadFile(archivePath)
}

// findChartURL looks up a chart in the index of the repository that --repo names.
func (h helmClient) findChartURL(name, version string) (string, error) {
	return repo.FindChartInRepoURL(h.flags.Repo, name, h.getters,
		repo.WithChartVersion(version),
		repo.WithUsernamePassword(h.flags.Username, h.flags.Password),
		repo.WithPassCredentialsAll(h.flags.PassCredentials),
		repo.WithClientTLS(h.flags.CertFile, h.flags.KeyFile, h.flags.CAFile),
		repo.WithInsecureSkipTLSVerify(h.flags.InsecureSkipTLSVerify),
	)
}

func (h helmClient) newDownloader(
	registryClient *registry.Client, credentials getter.Option,
) *downloader.ChartDownloader {
	chartDownloader := &downloader.ChartDownloader{
		Out:              io.Discard,
		Getters:          h.getters,
		RegistryClient:   registryClient,
		RepositoryConfig: h.settings.RepositoryConfig,
		RepositoryCache:  h.settings.RepositoryCache,
		ContentCache:     h.settings.ContentCache,
		Options: []getter.Option{
			credentials,
			getter.WithPassCredentialsAll(h.flags.PassCredentials),
			getter.WithPlainHTTP(h.flags.PlainHTTP),
			getter.WithRegistryClient(registryClient),
			getter.WithTLSClientConfig(h.flags.CertFile, h.flags.KeyFile, h.flags.CAFile),
			getter.WithInsecureSkipVerifyTLS(h.flags.InsecureSkipTLSVerify),
		},
	}
	if h.flags.Verify {
		chartDownloader.Verify = downloader.VerifyAlways
		chartDownloader.Keyring = cmp.Or(h.flags.Keyring, defaultKeyring())
	}
	return chartDownloader
}

// defaultKeyring returns the path of the user's public GnuPG keyring.
func defaultKeyring() string {
	gnupgHome := os.Getenv("GNUPGHOME")
	if gnupgHome == "" {
		home, _ := os.UserHomeDir() // Without a home directory, the keyring is reported as not found.
		gnupgHome = filepath.Join(home, ".gnupg")
	}
	return filepath.Join(gnupgHome, "pubring.gpg")
}

// newRegistryClient returns a client for OCI registries that uses the logins of "helm registry login".
func (h helmClient) newRegistryClient(reference string) (*registry.Client, error) {
	login, err := h.registryLogin(reference)
	if err != nil {
		return nil, err
	}

	tlsSettings := once.Repository{
		CAFile:        h.flags.CAFile,
		CertFile:      h.flags.CertFile,
		KeyFile:       h.flags.KeyFile,
		SkipTLSVerify: h.flags.InsecureSkipTLSVerify,
	}
	transport, err := tlsSettings.Transport(http.DefaultTransport)
	if err != nil {
		return nil, err
	}

	options := []registry.ClientOption{
		registry.ClientOptWriter(io.Discard),
		registry.ClientOptEnableCache(true),
		registry.ClientOptHTTPClient(&http.Client{Transport: transport}),
		registry.ClientOptCredentialsFile(h.settings.RegistryConfig),
		login,
	}
	if h.flags.PlainHTTP {
		options = append(options, registry.ClientOptPlainHTTP())
	}

	return registry.NewClient(options...)
}

// registryLogin offers --username and --password only to the server that the command line names, as Helm does.
// An index can point to any other registry.
func (h helmClient) registryLogin(reference string) (registry.ClientOption, error) {
	if h.flags.PassCredentials {
		return registry.ClientOptBasicAuthAllHosts(h.flags.Username, h.flags.Password), nil
	}

	// A reference such as gitlab/gitlab has no host, so no registry gets the login.
	named, err := url.Parse(cmp.Or(h.flags.Repo, reference))
	if err != nil {
		// The parser's error would quote the address, which may contain credentials.
		return nil, errors.New("the address is invalid")
	}
	return registry.ClientOptBasicAuthForHost(named.Host, h.flags.Username, h.flags.Password), nil
}

func hasScheme(reference string) bool {
	parsed, err := url.Parse(reference)
	return err == nil && parsed.Scheme != ""
}

// isSameServer reports whether two valid URLs have the same scheme, host and port.
func isSameServer(firstURL, secondURL string) bool {
	first, err := url.Parse(firstURL)
	if err != nil {
		return false
	}

	second, err := url.Parse(secondURL)
	if err != nil {
		return false
	}
	return first.Scheme == second.Scheme && first.Host == second.Host
}
