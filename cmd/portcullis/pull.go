package main

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"helm.sh/helm/v3/pkg/helmpath"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/chart/pull/once"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
)

func puller(options cli.PullOptions) replay.Puller { return newPuller(options, options.Logf) }

// gitLabCharts reads the manager's variables of the same names.
func gitLabCharts(ctx context.Context, options cli.PullOptions) chart.Publisher {
	verify, invalid := strconv.ParseBool(os.Getenv("DYNAMIC_CHART_VERIFY"))
	return newPuller(options, func(string, ...any) {}).GitLab(ctx, once.GitLabSource{
		Repository: cmp.Or(os.Getenv("DYNAMIC_CHART_REPOSITORY"), "https://charts.gitlab.io"),
		Keyring:    os.Getenv("DYNAMIC_CHART_KEYRING"), Unverified: invalid == nil && !verify,
		Keyserver: cmp.Or(os.Getenv("CHART_KEYSERVER"), "https://keys.openpgp.org"), Fingerprint: pull.GitLabFingerprint,
	})
}

// newPuller downloads charts with the settings that Helm has, and keeps them in the cache directory of the user.
func newPuller(options cli.PullOptions, warnOfSettings func(format string, args ...any)) *once.Puller {
	folder := ""
	if cache, err := os.UserCacheDir(); err == nil {
		folder = filepath.Join(cache, "portcullis")
	}

	flags := cmp.Or(options.Helm, &cli.HelmDownload{})
	logins := cmp.Or(flags.RegistryConfig, helmFile("HELM_REGISTRY_CONFIG", "registry/config.json"))
	file := cmp.Or(flags.RepositoryConfig, helmFile("HELM_REPOSITORY_CONFIG", "repositories.yaml"))

	var settings struct{ Repositories []once.Repository }
	if text, err := os.ReadFile(file); err == nil && yaml.Unmarshal(text, &settings) != nil && !options.Offline {
		warnOfSettings("warning: skipped %s: it is not a valid list of Helm repositories", file) // The parser's error may quote a password.
	}
	return once.New(once.Options{
		Folder: folder, Offline: options.Offline, AllowHTTP: options.PlainHTTP, Logf: options.Logf, Limits: chart.DefaultLimits(),
		Repositories: settings.Repositories, Now: time.Now, Timeout: pull.HelmTimeout, NoChartsFlag: options.Helm != nil,
		Keychain: &once.Logins{HelmFile: logins, Docker: authn.DefaultKeychain, Logf: options.Logf},
	})
}

// helmFile returns where Helm keeps a file of its settings.
func helmFile(variable, name string) string {
	return cmp.Or(os.Getenv(variable), helmpath.ConfigPath(name))
}
