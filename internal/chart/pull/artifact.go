package pull

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const (
	// legacyLayer is the media type of a chart that was pushed by Helm before 3.7.
	legacyLayer types.MediaType = "application/tar+gzip"
	// fluxLayer is the media type of a chart that was pushed by "flux push artifact".
	fluxLayer types.MediaType = "application/vnd.cncf.flux.content.v1.tar+gzip"
)

// Artifact is a chart in an OCI registry whose manifest has been read.
// Its digests let a caller check a pinned digest or look in a cache before it downloads the archive.
type Artifact struct {
	// Digest is the SHA-256 of the chart archive, in hex.
	Digest string
	// Manifest is the SHA-256 of the OCI manifest, in hex.
	Manifest string

	// layer is the address of the archive in the registry.
	layer   name.Digest
	puller  *remote.Puller
	timeout time.Duration
}

// Resolve reads the manifest of a reference such as oci://HOST/PATH:TAG or oci://HOST/PATH@DIGEST, and finds the layer
// with the chart. An empty layerType accepts the media types that Helm and Flux push.
func (r Registry) Resolve(ctx context.Context, reference, layerType string) (Artifact, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout())
	defer cancel()

	ref, err := name.ParseReference(strings.TrimPrefix(reference, RegistryScheme), r.options()...)
	if err != nil {
		// The parser's error would repeat the reference, which may contain a password.
		return Artifact{}, fmt.Errorf("%w or %sHOST/PATH", ErrAddress, RegistryScheme)
	}
	repository := ref.Context()

	puller, err := r.puller(repository)
	if err != nil {
		return Artifact{}, err
	}

	descriptor, err := puller.Get(ctx, ref)
	if err != nil {
		return Artifact{}, fmt.Errorf("%s: %w", repository.RegistryStr(), withoutBody(err))
	}

	layerDigest, err := findChartLayer(descriptor.Manifest, types.MediaType(layerType))
	if err != nil {
		return Artifact{}, fmt.Errorf("%s: %w", repository.RegistryStr(), err)
	}

	return Artifact{
		Digest:   layerDigest.Hex,
		Manifest: descriptor.Digest.Hex,
		layer:    repository.Digest(layerDigest.String()),
		puller:   puller,
		timeout:  r.timeout(),
	}, nil
}

// Download reads the chart archive from the registry and verifies its digest.
func (a Artifact) Download(ctx context.Context) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()

	archive, err := readLayer(ctx, a.puller, a.layer)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", a.layer.RegistryStr(), withoutBody(err))
	}

	return archive, nil
}

// findChartLayer returns the digest of the first layer that has an accepted media type.
// It rejects a layer that is too large to download.
func findChartLayer(rawManifest []byte, layerType types.MediaType) (v1.Hash, error) {
	manifest, err := v1.ParseManifest(bytes.NewReader(rawManifest))
	if err != nil {
		return v1.Hash{}, ErrNoChart
	}

	acceptedTypes := []types.MediaType{chartLayer, legacyLayer, fluxLayer}
	if layerType != "" {
		acceptedTypes = []types.MediaType{layerType}
	}

	for _, layer := range manifest.Layers {
		if !slices.Contains(acceptedTypes, layer.MediaType) {
			continue
		}
		if layer.Size > maxArchive {
			return v1.Hash{}, fmt.Errorf("%w: more than %d MiB", ErrTooLarge, maxArchive>>20)
		}
		return layer.Digest, nil
	}

	return v1.Hash{}, fmt.Errorf("%w: it has no layer of type %s", ErrNoChart, acceptedTypes[0])
}
