package main

import (
	"cmp"
	"os"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"helm.sh/helm/v3/pkg/helmpath"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull/once"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
)

// puller downloads charts with the settings that Helm has, and keeps them in the cache directory of the user.
func puller(options cli.PullOptions) replay.Puller {
	folder := ""
	if cache, err := os.UserCacheDir(); err == nil {
		folder = filepath.Join(cache, "portcullis")
	}
	var settings struct{ Repositories []once.Repository }
	file := helmFile("HELM_REPOSITORY_CONFIG", "repositories.yaml")
	if text, err := os.ReadFile(file); err == nil && yaml.Unmarshal(text, &settings) != nil && !options.Offline {
		options.Logf("warning: skipped %s: it is not a valid list of Helm repositories", file) // The parser's error may quote a password.
	}
	return once.New(once.Options{
		Folder: folder, Offline: options.Offline, AllowHTTP: options.PlainHTTP, Logf: options.Logf, Limits: chart.DefaultLimits(),
		Repositories: settings.Repositories, Now: time.Now,
		Keychain: &once.Logins{HelmFile: helmFile("HELM_REGISTRY_CONFIG", "registry/config.json"), Docker: authn.DefaultKeychain, Logf: options.Logf},
	})
}

// helmFile returns where Helm keeps a file of its settings.
func helmFile(variable, name string) string {
	return cmp.Or(os.Getenv(variable), helmpath.ConfigPath(name))
}
