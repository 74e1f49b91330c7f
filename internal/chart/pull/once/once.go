// Package once gets charts for a program that ends: each is downloaded when it is asked for, and kept in a folder for the next run.
//
// The operator uses it in the background only: a download must hold up neither a review nor a reconcile.
package once

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/Masterminds/semver/v3"
	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// Options are the settings of a Puller.
type Options struct {
	// Folder keeps the archives; empty to keep none.
	Folder string
	// Keychain has the credentials for OCI registries; nil for none.
	Keychain authn.Keychain
	// User returns the user and password for a chart repository, as in the user part of its address; nil for none.
	User func(repository string) string
	// AllowHTTP also asks servers that speak no TLS.
	AllowHTTP bool
	// Transport sends the requests; nil is that of the standard library.
	Transport http.RoundTripper
	// Limits bound the archives.
	Limits chart.Limits
}

// Puller gets charts from repositories. It is safe for concurrent use; each chart is asked for once.
type Puller struct {
	options Options

	mu     sync.Mutex
	charts map[request]func() (*chart.Chart, error)
	// listings are those of the chart repositories, by address.
	listings map[string]func() (pull.Listing, error)
}

// request is one chart of one repository.
type request struct{ repository, name, version string }

// New returns a Puller.
func New(options Options) *Puller {
	return &Puller{
		options: options, charts: map[request]func() (*chart.Chart, error){}, listings: map[string]func() (pull.Listing, error){},
	}
}

// ErrNoVersion says that a repository has no version of a chart that is in a range.
var ErrNoVersion = errors.New("no such version")

// Chart returns a chart of a repository, whose address starts with https:// or oci://. The version may be a range, of which the newest
// is taken.
func (p *Puller) Chart(ctx context.Context, repository, name, version string) (*chart.Chart, error) {
	asked := request{repository, name, version}
	p.mu.Lock()
	get, ok := p.charts[asked]
	if !ok {
		get = sync.OnceValues(func() (*chart.Chart, error) { return p.get(ctx, asked) })
		p.charts[asked] = get
	}
	p.mu.Unlock()
	return get()
}

func (p *Puller) get(ctx context.Context, asked request) (*chart.Chart, error) {
	if exact(asked.version) {
		if kept, err := p.kept(asked, asked.version); err == nil {
			return kept, nil
		}
	}
	if strings.HasPrefix(asked.repository, pull.RegistryScheme) {
		return p.fromRegistry(ctx, asked)
	}
	return p.fromIndex(ctx, asked)
}

func (p *Puller) fromRegistry(ctx context.Context, asked request) (*chart.Chart, error) {
	registry := pull.Registry{Keychain: p.options.Keychain, Unpinned: true, AllowHTTP: p.options.AllowHTTP, Transport: p.options.Transport}
	address, version := asked.repository+"/"+asked.name, asked.version
	if !exact(version) {
		versions, err := registry.Versions(ctx, address)
		if err != nil {
			return nil, fmt.Errorf("list the versions: %w", err)
		}
		if version, err = newest(versions, asked.version); err != nil {
			return nil, err
		}
		if kept, err := p.kept(asked, version); err == nil {
			return kept, nil
		}
	}
	packed, err := registry.Archive(ctx, address, version, "")
	if err != nil {
		return nil, fmt.Errorf("download the chart: %w", err)
	}
	return p.keep(asked, version, packed)
}

func (p *Puller) fromIndex(ctx context.Context, asked request) (*chart.Chart, error) {
	address := asked.repository
	if p.options.User != nil {
		if scheme, rest, ok := strings.Cut(address, "://"); ok && p.options.User(address) != "" {
			address = scheme + "://" + p.options.User(address) + "@" + rest
		}
	}
	repository, err := pull.NewRepository(address, p.options.AllowHTTP, p.options.Transport)
	if err != nil {
		return nil, fmt.Errorf("open the repository: %w", err)
	}
	listing, err := p.listing(ctx, asked.repository, repository)
	if err != nil {
		return nil, fmt.Errorf("read the index: %w", err)
	}
	index, err := listing.Index(asked.name)
	if err != nil {
		return nil, fmt.Errorf("read the index: %w", err)
	}
	version, err := newest(index.Versions(), asked.version)
	if err != nil {
		return nil, err
	}
	if kept, err := p.kept(asked, version); err == nil {
		return kept, nil
	}
	entry, _ := index.Find(version)
	packed, err := repository.Archive(ctx, entry)
	if err != nil {
		return nil, fmt.Errorf("download the chart: %w", err)
	}
	return p.keep(asked, version, packed)
}

// listing returns what a repository lists. Many releases have their charts from the same one.
func (p *Puller) listing(ctx context.Context, address string, repository *pull.Repository) (pull.Listing, error) {
	p.mu.Lock()
	get, ok := p.listings[address]
	if !ok {
		get = sync.OnceValues(func() (pull.Listing, error) { return repository.Listing(ctx) })
		p.listings[address] = get
	}
	p.mu.Unlock()
	return get()
}

// exact tells a version from a range.
func exact(version string) bool {
	_, err := semver.StrictNewVersion(strings.TrimPrefix(version, "v"))
	return err == nil
}

// File returns what an address has. One whose content never changes, such as what a version of a chart refers to, is kept as the charts are.
func (p *Puller) File(ctx context.Context, address string, fixed bool) ([]byte, error) {
	sum := sha256.Sum256([]byte(address))
	file := filepath.Join(p.options.Folder, "schemas", hex.EncodeToString(sum[:])+".json")
	if text, err := os.ReadFile(file); err == nil && fixed && p.options.Folder != "" {
		return text, nil
	}
	text, err := pull.File(ctx, address, p.options.Transport)
	if err != nil {
		return nil, fmt.Errorf("download %s: %w", address, err)
	}
	if fixed {
		p.write(file, text)
	}
	return text, nil
}

func newest(versions []string, wanted string) (string, error) {
	found, ok := chart.NewestOf(versions, wanted)
	if !ok {
		return "", fmt.Errorf("%w; available: %s", ErrNoVersion, strings.Join(first(chart.Nearest(versions, wanted)), ", "))
	}
	return found, nil
}

// first returns a few of many versions.
func first(versions []string) []string { return versions[:min(len(versions), 3)] }

// file is where an archive is kept. Charts of the same name come from many repositories.
func (p *Puller) file(asked request, version string) string {
	sum := sha256.Sum256([]byte(asked.repository))
	return filepath.Join(p.options.Folder, hex.EncodeToString(sum[:8]), asked.name+"-"+version+".tgz")
}

func (p *Puller) kept(asked request, version string) (*chart.Chart, error) {
	file := p.file(asked, version)
	if p.options.Folder == "" || strings.ContainsAny(asked.name+version, `/\`) {
		return nil, fs.ErrNotExist
	}
	packed, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read a kept chart: %w", err)
	}
	return p.open(packed)
}

// keep opens a downloaded archive and writes it for the next run. A folder that cannot be written only costs the next run its time.
func (p *Puller) keep(asked request, version string, packed []byte) (*chart.Chart, error) {
	opened, err := p.open(packed)
	if err != nil || strings.ContainsAny(asked.name+version, `/\`) {
		return opened, err
	}
	p.write(p.file(asked, version), packed)
	return opened, nil
}

// write keeps a file, whole or not at all.
func (p *Puller) write(file string, content []byte) {
	if p.options.Folder == "" || os.MkdirAll(filepath.Dir(file), 0o700) != nil {
		return
	}
	part, err := os.CreateTemp(filepath.Dir(file), ".part-*")
	if err != nil {
		return
	}
	_, written := part.Write(content)
	if errors.Join(written, part.Close()) != nil || os.Rename(part.Name(), file) != nil {
		_ = os.Remove(part.Name())
	}
}

func (p *Puller) open(packed []byte) (*chart.Chart, error) {
	opened, err := chart.FromArchive(packed, p.options.Limits)
	if err != nil {
		return nil, fmt.Errorf("open the chart: %w", err)
	}
	return opened, nil
}
