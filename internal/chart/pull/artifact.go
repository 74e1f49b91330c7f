package pull

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// The other layers that hold charts: that of Helm before 3.7, and that of "flux push artifact".
const (
	legacyLayer types.MediaType = "application/tar+gzip"
	fluxLayer   types.MediaType = "application/vnd.cncf.flux.content.v1.tar+gzip"
)

// Artifact is a chart in a registry whose manifest has been read.
type Artifact struct {
	// Digest is the SHA-256 of the archive in hex, and Manifest that of the manifest.
	Digest, Manifest string

	layer  name.Digest
	puller *remote.Puller
}

// Resolve reads the manifest of a reference such as oci://HOST/PATH:TAG or oci://HOST/PATH@DIGEST.
// An empty layerType accepts the layers that Helm and Flux write.
func (r Registry) Resolve(ctx context.Context, reference, layerType string) (Artifact, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	ref, err := name.ParseReference(strings.TrimPrefix(reference, RegistryScheme), r.options()...)
	if err != nil {
		return Artifact{}, fmt.Errorf("%w or %sHOST/PATH", ErrAddress, RegistryScheme)
	}

	host := ref.Context().RegistryStr()
	puller, err := r.puller()
	if err != nil {
		return Artifact{}, err
	}

	top, err := puller.Get(ctx, ref)
	if err != nil {
		return Artifact{}, fmt.Errorf("%s: %w", host, withoutBody(err))
	}

	layer, err := chartLayerOf(top.Manifest, types.MediaType(layerType))
	if err != nil {
		return Artifact{}, fmt.Errorf("%s: %w", host, err)
	}

	return Artifact{
		Digest:   layer.Hex,
		Manifest: top.Digest.Hex,
		layer:    ref.Context().Digest(layer.String()),
		puller:   puller,
	}, nil
}

func chartLayerOf(text []byte, only types.MediaType) (v1.Hash, error) {
	manifest, err := v1.ParseManifest(bytes.NewReader(text))
	if err != nil {
		return v1.Hash{}, ErrNoChart
	}

	accepted := []types.MediaType{chartLayer, legacyLayer, fluxLayer}
	if only != "" {
		accepted = []types.MediaType{only}
	}

	i := slices.IndexFunc(manifest.Layers, func(layer v1.Descriptor) bool {
		return slices.Contains(accepted, layer.MediaType)
	})
	switch {
	case i < 0:
		return v1.Hash{}, fmt.Errorf("%w: it has no layer of type %s", ErrNoChart, accepted[0])
	case manifest.Layers[i].Size > maxArchive:
		return v1.Hash{}, fmt.Errorf("%w: more than %d MiB", ErrTooLarge, maxArchive>>20)
	}

	return manifest.Layers[i].Digest, nil
}

// Download returns the archive.
func (a Artifact) Download(ctx context.Context) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	packed, err := readLayer(ctx, a.puller, a.layer)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", a.layer.RegistryStr(), withoutBody(err))
	}
	return packed, nil
}
