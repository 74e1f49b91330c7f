// Package once gets charts for a program that ends: each is downloaded when it is asked for, and kept in a folder for the next run.
//
// The operator uses it in the background only: a download must hold up neither a review nor a reconcile.
package once

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Options are the settings of a Puller.
type Options struct {
	// Folder keeps the archives; empty to keep none.
	Folder string
	// Offline answers from the folder alone, and with chart.ErrNotCached otherwise.
	Offline bool
	// Keychain has the credentials for OCI registries; nil for none.
	Keychain authn.Keychain
	// Repositories are those that "helm repo add" stored.
	Repositories []Repository
	// AllowHTTP also asks servers that speak no TLS.
	AllowHTTP bool
	// Transport sends the requests; nil is that of the standard library.
	Transport http.RoundTripper
	// Timeout limits each download from a repository or registry. The default is 30 seconds.
	Timeout time.Duration
	// NoChartsFlag keeps --charts out of the advice, for a command without that flag.
	NoChartsFlag bool
	// Limits bound the archives.
	Limits chart.Limits
	// Now is the clock, by which the least recently used archives leave the folder.
	Now func() time.Time
	// Logf reports that a cached chart is used because its server did not answer. It may be nil.
	Logf func(format string, args ...any)
}

// Puller gets charts from repositories. It is safe for concurrent use; each chart, index and file is asked for once.
type Puller struct {
	options Options
	cache   *pull.Cache
	answers answers
	charts  memo.Results[chart.Query, *chart.Chart]
	indexes memo.Results[string, index]
	files   memo.Results[string, []byte]
}

// New returns a Puller.
func New(options Options) *Puller {
	if options.Transport == nil {
		options.Transport = http.DefaultTransport
	}
	folder := answers(options.Folder)
	return &Puller{options: options, answers: folder, cache: &pull.Cache{
		Folder: folder.in("charts"), Limits: options.Limits, MaxCharts: maxCharts, MaxBytes: maxBytes, Describe: true, Now: options.Now,
	}}
}

// Find returns a chart. The error wraps chart.ErrUnavailable if the repository certainly does not have it.
func (p *Puller) Find(ctx context.Context, q chart.Query) (*chart.Chart, error) {
	return p.charts.Get(q, func() (*chart.Chart, error) {
		var err error
		if q.Repository, err = p.address(q.Repository); err != nil {
			return nil, err
		}
		if p.options.Offline || q.Digest != "" {
			if cached, err := p.cached(q); err == nil || p.options.Offline {
				return cached, err
			}
		}
		found, err := p.download(ctx, q)
		if err == nil || errors.Is(err, chart.ErrUnavailable) {
			return found, err
		}
		cached, cacheErr := p.cached(q)
		if cacheErr != nil {
			return nil, &chart.PullError{Err: err, Remedy: p.remedyFor(q, err)}
		}
		if p.options.Logf != nil {
			p.options.Logf("warning: using cached chart %s: %v", cached.Ref, withRemedy(err))
		}
		return cached, nil
	})
}

// cached returns the chart that the query selected when it was last downloaded.
func (p *Puller) cached(q chart.Query) (*chart.Chart, error) {
	opened, err := p.cache.Get(p.answers.selected(q))
	if err != nil {
		return nil, chart.ErrNotCached
	}
	return opened, nil
}

// located is an archive that a server has named. The digest is empty where it names none.
type located struct {
	digest   string
	download func(context.Context) ([]byte, error)
}

// download asks the server what the query selects now, since a tag can be pushed again, and downloads that unless it is cached.
func (p *Puller) download(ctx context.Context, q chart.Query) (*chart.Chart, error) {
	locate := p.inIndex
	if strings.HasPrefix(q.Repository, pull.RegistryScheme) {
		locate = p.inRegistry
	}
	found, err := locate(ctx, q)
	if err == nil || errors.Is(err, chart.ErrUnavailable) {
		p.answers.remember(q, found.digest)
	}
	if err != nil {
		return nil, err
	}
	if cached, err := p.cache.Get(found.digest); err == nil {
		return cached, nil
	}
	packed, err := found.download(ctx)
	if err != nil {
		return nil, err
	}
	digest := pull.Digest(packed)
	p.answers.remember(q, digest)
	return p.cache.Put(digest, packed, nil)
}

// File returns what an address has. A JSON schema, which keep asks for, is stored for runs that are offline or get no answer.
func (p *Puller) File(ctx context.Context, address string, keep bool) ([]byte, error) {
	name := "schemas/" + pull.Digest([]byte(address)) + ".json"
	return p.files.Get(address, func() ([]byte, error) {
		err := chart.ErrNotCached
		if !p.options.Offline {
			var text []byte
			if text, err = pull.File(ctx, address, p.options.AllowHTTP, p.options.Transport); err == nil {
				if keep && json.Valid(text) {
					p.answers.write(name, text)
				}
				return text, nil
			}
			err = fmt.Errorf("download %s: %w", values.WithoutCredentials(address), withRemedy(err))
		}
		text := p.answers.read(name)
		if !keep || !json.Valid(text) {
			return nil, err
		}
		if !p.options.Offline && p.options.Logf != nil {
			p.options.Logf("warning: using the cached schema: %v", err)
		}
		return text, nil
	})
}
