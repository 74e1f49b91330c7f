package once

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// versionsFile is the cache file that lists the versions of the last downloaded index, one per line.
const versionsFile = "versions"

// GitLabSource configures where GitLab's chart is pulled from, and how its signature is verified.
type GitLabSource struct {
	// Repository is the URL of the chart repository.
	Repository string
	// Keyring is the path of a file with the trusted keys.
	Keyring string
	// Keyserver is the server from which the signing key is downloaded if Keyring is empty.
	Keyserver string
	// Fingerprint is the fingerprint that the downloaded key must have.
	Fingerprint string
	// Unverified turns off the verification of signatures.
	Unverified bool
}

// GitLab downloads and caches the versions of GitLab's chart for the CLI. It implements chart.Publisher.
// Like the operator, it verifies the signature of every chart, even if the chart comes from the cache.
type GitLab struct {
	source GitLabSource
	puller *Puller
	// folder is the cache folder for this repository.
	folder answers
	// charts holds the result of Open for each version.
	charts memo.Results[string, *chart.Chart]

	// getIndex downloads the index on its first call.
	getIndex func() (gitLabIndex, error)
	// getCache sets up the chart cache and its keyring on its first call.
	getCache func() (*pull.Cache, error)
	// getChart calls loadChart with the context that was passed to Puller.GitLab.
	getChart func(version string) (*chart.Chart, error)
}

// gitLabIndex is the index of GitLab's chart, with the repository that serves the listed archives.
type gitLabIndex struct {
	*pull.Index
	repository *pull.Repository
}

// GitLab returns the publisher of GitLab's chart for a source. Nothing is read or downloaded before its first use.
// The methods of chart.Publisher take no context, so all later downloads use ctx.
func (p *Puller) GitLab(ctx context.Context, source GitLabSource) *GitLab {
	source.Repository = strings.TrimRight(source.Repository, "/")
	folder := p.answers.in("gitlab/" + pull.Digest([]byte(source.Repository)))

	g := &GitLab{source: source, puller: p, folder: answers(folder)}
	g.getIndex = sync.OnceValues(func() (gitLabIndex, error) { return g.downloadIndex(ctx) })
	g.getCache = sync.OnceValues(func() (*pull.Cache, error) { return g.openCache(ctx) })
	g.getChart = func(version string) (*chart.Chart, error) { return g.loadChart(ctx, version) }
	return g
}

// Versions returns the versions in the repository's index.
// If the index cannot be read, it returns the versions that an earlier run has cached, along with the error.
func (g *GitLab) Versions() ([]string, error) {
	chartIndex, err := g.getIndex()
	if err != nil {
		cachedVersions := strings.Fields(string(g.folder.read(versionsFile)))
		return cachedVersions, err
	}

	return chartIndex.Versions(), nil
}

// Open returns one version of the chart, and loads each version only once.
func (g *GitLab) Open(version string) (*chart.Chart, error) {
	return g.charts.Get(version, func() (*chart.Chart, error) { return g.getChart(version) })
}

// downloadIndex reads the repository's index, and caches its versions for later runs.
func (g *GitLab) downloadIndex(ctx context.Context) (gitLabIndex, error) {
	options := g.puller.options
	if options.Offline {
		return gitLabIndex{}, chart.ErrNotCached
	}

	repository, err := g.puller.openRepository(g.source.Repository)
	if err != nil {
		return gitLabIndex{}, withRemedy(err)
	}

	chartIndex, err := repository.Index(ctx, pull.PulledChart, nil)
	if err != nil {
		if options.Logf != nil && len(g.folder.read(versionsFile)) > 0 {
			options.Logf("warning: using the cached versions of chart %s: %v", pull.PulledChart, err)
		}
		return gitLabIndex{}, fmt.Errorf("read the index: %w", err)
	}

	g.folder.write(versionsFile, []byte(strings.Join(chartIndex.Versions(), "\n")))
	return gitLabIndex{Index: chartIndex, repository: repository}, nil
}

// loadChart returns a version from the cache, or downloads it into the cache. The cache verifies the signature.
func (g *GitLab) loadChart(ctx context.Context, version string) (*chart.Chart, error) {
	cache, err := g.getCache()
	if err != nil {
		return nil, err
	}
	if cached, err := cache.Get(version); err == nil {
		return cached, nil
	}

	chartIndex, err := g.getIndex()
	if err != nil {
		return nil, err
	}

	entry, found := chartIndex.Find(version)
	if !found {
		return nil, chart.ErrUnavailable
	}

	var signature []byte
	if cache.Keyring != nil {
		signature, err = chartIndex.repository.Provenance(ctx, entry)
		if err != nil {
			return nil, err
		}
	}

	archive, err := chartIndex.repository.Archive(ctx, entry)
	if err != nil {
		return nil, err
	}

	return cache.Put(entry.Ref.Version, archive, signature)
}

// openCache returns the chart cache, set up with the user's keyring or else with the pinned key.
func (g *GitLab) openCache(ctx context.Context) (*pull.Cache, error) {
	options := g.puller.options
	cache := &pull.Cache{
		Folder:    string(g.folder),
		Chart:     pull.PulledChart,
		Limits:    options.Limits,
		MaxCharts: maxCharts,
		MaxBytes:  maxBytes,
		Now:       options.Now,
	}

	switch {
	case g.source.Unverified:
		return cache, nil
	case g.folder == "" && options.Offline:
		return nil, chart.ErrNotCached
	case g.folder == "":
		return nil, fmt.Errorf("a signature is verified in the cache folder, so set XDG_CACHE_HOME: %w", os.ErrNotExist)
	case g.source.Keyring != "":
		cache.Keyring = new(pull.Keyring(g.source.Keyring))
		return cache, nil
	default:
		keyringPath := g.folder.in(pull.BundledKeyring)
		cache.Keyring = new(pull.Keyring(keyringPath))
		return cache, g.ensurePinnedKey(ctx)
	}
}

// ensurePinnedKey downloads the signing key into the cache folder, unless it is already there.
// Neither the cache nor the key server is trusted, so a key from either is checked against the fingerprint.
func (g *GitLab) ensurePinnedKey(ctx context.Context) error {
	options := g.puller.options

	cachedKeyring := g.folder.read(pull.BundledKeyring)
	if pull.CheckPinnedKeyring(cachedKeyring, g.source.Fingerprint, options.Now()) == nil {
		return nil
	}
	if options.Offline {
		return chart.ErrNotCached
	}

	downloaded, err := pull.DownloadKey(ctx, g.source.Keyserver, g.source.Fingerprint, options.AllowHTTP)
	if err != nil {
		return fmt.Errorf("get GitLab's signing key: %w", err)
	}

	keyring, err := pull.PinnedKey(downloaded, g.source.Fingerprint, options.Now())
	if err != nil {
		return fmt.Errorf("get GitLab's signing key: %w", err)
	}

	return pull.WriteFile(g.folder.in(pull.BundledKeyring), keyring)
}
