//go:build unix

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/build"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/pins"
)

// fluxPrograms returns Flux's controllers. They have a cache folder of their own, so that another version of Flux does
// not build Kubernetes again.
func fluxPrograms(place workplace) (folders.Cache, []build.Target, error) {
	goMod, err := os.ReadFile(filepath.Join(place.sources.Flux, "go.mod"))
	if err != nil {
		return folders.Cache{}, nil, fmt.Errorf("read the pinned versions: %w", err)
	}
	controllers, err := pins.ParseFlux(string(goMod))
	if err != nil {
		return folders.Cache{}, nil, fmt.Errorf("read flux/go.mod: %w", err)
	}
	return folders.CacheFor(place.root, controllers.Key()), build.Flux(place.sources, controllers), nil
}

// upFlux adds Flux to a cluster that runs.
func upFlux(ctx context.Context, place workplace, progress io.Writer) error {
	cache, targets, err := fluxPrograms(place)
	if err != nil {
		return err
	}
	if err := build.Ensure(ctx, progress, cache, targets); err != nil {
		return fmt.Errorf("build Flux: %w", err)
	}
	definitions, err := build.Definitions(ctx, targets)
	if err != nil {
		return fmt.Errorf("find the CRDs of Flux: %w", err)
	}
	if err := place.cluster.UpFlux(ctx, cache.Bin, definitions); err != nil {
		return fmt.Errorf("start Flux: %w", err)
	}
	return nil
}
