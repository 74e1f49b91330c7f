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

// index is the downloaded index.yaml of a chart repository, with the client that downloads the listed archives.
type index struct {
	repository *pull.Repository
	listing    pull.Listing
}

// inIndex finds the archive that a query selects in an HTTP chart repository.
// It does not download the archive, so that the caller can first look for its digest in the cache.
func (p *Puller) inIndex(ctx context.Context, query chart.Query) (located, error) {
	repositoryIndex, err := p.loadIndex(ctx, query.Repository)
	if err != nil {
		return located{}, fmt.Errorf("read the index: %w", err)
	}

	chartIndex, err := repositoryIndex.listing.Index(query.Name)
	if err != nil {
		return located{}, fmt.Errorf("read the index: %w", err)
	}

	version, err := query.Select(chartIndex.Versions())
	if err != nil {
		return located{}, err
	}
	entry, _ := chartIndex.Find(version) // The version was selected from this index.

	// An index may list an oci:// URL in place of an archive.
	if reference, isOCI := entry.Reference(); isOCI {
		if query.Flux {
			return located{}, unsupportedByFluxError(entry.Ref, reference)
		}
		return p.resolveArtifact(ctx, reference, "")
	}

	download := func(ctx context.Context) ([]byte, error) {
		return repositoryIndex.repository.Archive(ctx, entry)
	}
	return located{digest: entry.Digest, download: download}, nil
}

// loadIndex returns the index of a repository, which is downloaded once for all its charts.
func (p *Puller) loadIndex(ctx context.Context, repositoryURL string) (index, error) {
	return p.indexes.Get(repositoryURL, func() (index, error) {
		repository, err := p.openRepository(repositoryURL)
		if err != nil {
			return index{}, err
		}

		listing, err := repository.Listing(ctx)
		return index{repository: repository, listing: listing}, err
	})
}

func unsupportedByFluxError(chartRef chart.Ref, reference string) error {
	const format = "the index lists chart %s at %s, which Flux cannot pull through an HTTP repository; " +
		"use that registry as the source"
	return &chart.Problem{Cause: chart.ErrUnavailable, Sentence: fmt.Sprintf(format, chartRef, reference)}
}

// inRegistry finds the archive that a query selects in an OCI registry, without downloading it.
func (p *Puller) inRegistry(ctx context.Context, query chart.Query) (located, error) {
	chartURL := query.Repository + "/" + query.Name
	if suffix := exactReferenceSuffix(query); suffix != "" {
		archive, err := p.resolveArtifact(ctx, chartURL+suffix, query.LayerType)
		if !errors.Is(err, pull.ErrMissing) {
			return archive, err
		}
	}

	// The list of tags is needed to resolve a range or to suggest other versions.
	// It can also resolve an exact version, since 1.0.0 selects the tags v1.0.0 and 1.0.0_build too.
	versions, err := p.registryClient().Versions(ctx, chartURL)
	if err != nil && !errors.Is(err, pull.ErrMissing) {
		return located{}, fmt.Errorf("list the versions: %w", err)
	}
	if query.Tag != "" {
		return located{}, query.Missing(versions)
	}

	version, err := query.Select(versions)
	if err != nil {
		return located{}, err
	}

	return p.resolveArtifact(ctx, chartURL+tagSuffix(version), query.LayerType)
}

// resolveArtifact reads the manifest of an OCI reference. An empty layerType accepts the usual layers of charts.
func (p *Puller) resolveArtifact(ctx context.Context, reference, layerType string) (located, error) {
	artifact, err := p.registryClient().Resolve(ctx, reference, layerType)
	if err != nil {
		return located{}, err
	}

	return located{digest: artifact.Digest, download: artifact.Download}, nil
}

func (p *Puller) registryClient() pull.Registry {
	return pull.Registry{
		Keychain:  p.options.Keychain,
		AllowHTTP: p.options.AllowHTTP,
		Transport: p.options.Transport,
		Timeout:   p.options.Timeout,
	}
}

// exactReferenceSuffix returns the "@digest" or ":tag" that a query names.
// It returns "" if the version has to be selected from the list of tags.
func exactReferenceSuffix(query chart.Query) string {
	switch {
	case query.Digest != "":
		return "@" + query.Digest
	case query.Tag != "":
		return ":" + query.Tag
	case strings.HasPrefix(query.Version, "sha256:"):
		return "@" + query.Version
	case query.TagFilter != "" || query.Version == "" || isVersionRange(query.Version):
		return ""
	default:
		return tagSuffix(query.Version)
	}
}

// isVersionRange is true for a range such as "9.x", and false for "1.2.0" or "latest".
func isVersionRange(version string) bool {
	_, err := semver.NewConstraint(version)
	return err == nil && !chart.IsVersion(version)
}

// tagSuffix returns the ":tag" of a version. A tag cannot contain a plus sign, so Helm pushes 1.2.0+b as 1.2.0_b.
func tagSuffix(version string) string {
	return ":" + strings.ReplaceAll(version, "+", "_")
}
