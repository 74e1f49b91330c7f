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

// GitLabSource says where GitLab's chart is pulled from, and whose signature it needs.
type GitLabSource struct {
	Repository string
	// Keyring is a file with the trusted keys. Without one, the key with the Fingerprint is
	// downloaded from the Keyserver.
	Keyring, Keyserver, Fingerprint string
	// Unverified accepts a chart without a signature.
	Unverified bool
}

// GitLab is the chart.Publisher of GitLab's chart. It verifies a chart as the operator does, also
// when it comes from the cache.
type GitLab struct {
	source  GitLabSource
	puller  *Puller
	folder  answers
	listed  func() (gitLabIndex, error)
	cache   func() (*pull.Cache, error)
	openNew func(version string) (*chart.Chart, error)
	charts  memo.Results[string, *chart.Chart]
}

type gitLabIndex struct {
	repository *pull.Repository
	*pull.Index
}

// GitLab returns the charts of a source. It reads and downloads nothing until it is asked, and then
// until the context ends.
func (p *Puller) GitLab(ctx context.Context, source GitLabSource) *GitLab {
	source.Repository = strings.TrimRight(source.Repository, "/")
	g := &GitLab{
		source: source,
		puller: p,
		folder: answers(p.answers.in("gitlab/" + pull.Digest([]byte(source.Repository)))),
	}
	g.listed = sync.OnceValues(func() (gitLabIndex, error) { return g.readIndex(ctx) })
	g.cache = sync.OnceValues(func() (*pull.Cache, error) { return g.openCache(ctx) })
	g.openNew = func(version string) (*chart.Chart, error) { return g.open(ctx, version) }
	return g
}

const versionsFile = "versions"

// Versions returns those of the index.
func (g *GitLab) Versions() ([]string, error) {
	listed, err := g.listed()
	if err != nil {
		return strings.Fields(string(g.folder.read(versionsFile))), err
	}
	return listed.Versions(), nil
}

// Open returns a version from the cache, or downloads it.
func (g *GitLab) Open(version string) (*chart.Chart, error) {
	return g.charts.Get(version, func() (*chart.Chart, error) { return g.openNew(version) })
}

func (g *GitLab) readIndex(ctx context.Context) (gitLabIndex, error) {
	if g.puller.options.Offline {
		return gitLabIndex{}, chart.ErrNotCached
	}

	repository, err := g.puller.open(g.source.Repository)
	if err != nil {
		return gitLabIndex{}, withRemedy(err)
	}

	listed, err := repository.Index(ctx, pull.PulledChart, nil)
	if err != nil {
		if logf := g.puller.options.Logf; logf != nil && len(g.folder.read(versionsFile)) > 0 {
			logf("warning: using the cached versions of chart %s: %v", pull.PulledChart, err)
		}
		return gitLabIndex{}, fmt.Errorf("read the index: %w", err)
	}

	g.folder.write(versionsFile, []byte(strings.Join(listed.Versions(), "\n")))
	return gitLabIndex{repository, listed}, nil
}

func (g *GitLab) open(ctx context.Context, version string) (*chart.Chart, error) {
	cache, err := g.cache()
	if err != nil {
		return nil, err
	}
	if cached, err := cache.Get(version); err == nil {
		return cached, nil
	}

	listed, err := g.listed()
	if err != nil {
		return nil, err
	}

	entry, found := listed.Find(version)
	if !found {
		return nil, chart.ErrUnavailable
	}

	var signature []byte
	if cache.Keyring != nil {
		signature, err = listed.repository.Provenance(ctx, entry)
		if err != nil {
			return nil, err
		}
	}

	packed, err := listed.repository.Archive(ctx, entry)
	if err != nil {
		return nil, err
	}

	return cache.Put(entry.Ref.Version, packed, signature)
}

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
	}

	cache.Keyring = new(pull.Keyring(g.folder.in(pull.BundledKeyring)))
	return cache, g.storePinnedKey(ctx)
}

// storePinnedKey downloads the key unless the cache has it. The cache is trusted no more than the key server.
func (g *GitLab) storePinnedKey(ctx context.Context) error {
	options := g.puller.options
	if pull.CheckPinnedKeyring(g.folder.read(pull.BundledKeyring), g.source.Fingerprint, options.Now()) == nil {
		return nil
	}
	if options.Offline {
		return chart.ErrNotCached
	}

	key, err := pull.DownloadKey(ctx, g.source.Keyserver, g.source.Fingerprint, options.AllowHTTP)
	if err == nil {
		key, err = pull.PinnedKey(key, g.source.Fingerprint, options.Now())
	}
	if err != nil {
		return fmt.Errorf("get GitLab's signing key: %w", err)
	}

	return pull.WriteFile(g.folder.in(pull.BundledKeyring), key)
}
