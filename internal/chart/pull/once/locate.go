package once

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// index is a chart repository with what it lists.
type index struct {
	repository *pull.Repository
	listing    pull.Listing
}

func (p *Puller) inIndex(ctx context.Context, q chart.Query) (located, error) {
	all, err := p.indexes.Get(q.Repository, func() (index, error) {
		repository, err := p.open(q.Repository)
		if err != nil {
			return index{}, err
		}
		listing, err := repository.Listing(ctx)
		return index{repository, listing}, err
	})
	if err != nil {
		return located{}, fmt.Errorf("read the index: %w", err)
	}

	listed, err := all.listing.Index(q.Name)
	if err != nil {
		return located{}, fmt.Errorf("read the index: %w", err)
	}

	version, err := q.Select(listed.Versions())
	if err != nil {
		return located{}, err
	}

	entry, _ := listed.Find(version)
	reference, inRegistry := entry.Reference()
	switch {
	case inRegistry && q.Flux:
		return located{}, &chart.Problem{
			Cause: chart.ErrUnavailable,
			Sentence: fmt.Sprintf(
				"the index lists chart %s at %s, which Flux cannot pull through an HTTP repository; use that registry as the source",
				entry.Ref,
				reference,
			),
		}
	case inRegistry:
		artifact, err := p.registry().Resolve(ctx, reference, "")
		return located{artifact.Digest, artifact.Download}, err
	}

	return located{entry.Digest, func(ctx context.Context) ([]byte, error) {
		return all.repository.Archive(ctx, entry)
	}}, nil
}

func (p *Puller) registry() pull.Registry {
	return pull.Registry{Keychain: p.options.Keychain, AllowHTTP: p.options.AllowHTTP, Transport: p.options.Transport}
}

func (p *Puller) inRegistry(ctx context.Context, q chart.Query) (located, error) {
	address := q.Repository + "/" + q.Name
	if pin := pinOf(q); pin != "" {
		artifact, err := p.registry().Resolve(ctx, address+pin, q.LayerType)
		if !errors.Is(err, pull.ErrMissing) {
			return located{artifact.Digest, artifact.Download}, err
		}
	}

	// The tags say what a range selects, or what there is instead. Version 1.0.0 also selects the tags v1.0.0 and 1.0.0_build.
	versions, err := p.registry().Versions(ctx, address)
	if err != nil && !errors.Is(err, pull.ErrMissing) {
		return located{}, fmt.Errorf("list the versions: %w", err)
	}
	if q.Tag != "" {
		return located{}, q.Missing(versions)
	}

	version, err := q.Select(versions)
	if err != nil {
		return located{}, err
	}

	artifact, err := p.registry().Resolve(ctx, address+":"+strings.ReplaceAll(version, "+", "_"), q.LayerType)
	return located{artifact.Digest, artifact.Download}, err
}

// pinOf returns the @digest or :tag that a query names, or nothing for a range.
func pinOf(q chart.Query) string {
	_, notRange := semver.NewConstraint(q.Version)
	switch {
	case q.Digest != "":
		return "@" + q.Digest
	case q.Tag != "":
		return ":" + q.Tag
	case strings.HasPrefix(q.Version, "sha256:"):
		return "@" + q.Version
	case q.TagFilter == "" && q.Version != "" && (chart.IsVersion(q.Version) || notRange != nil):
		return ":" + strings.ReplaceAll(q.Version, "+", "_")
	}
	return ""
}
