package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// errOldPatch is a bundled chart whose minor has a newer patch.
var errOldPatch = errors.New("a release bundles only the newest patch of a minor; run: task pin-charts")

// checkPatches stops a release whose image would start people on an old patch of GitLab. A snapshot asks no repository.
func (r release) checkPatches(ctx context.Context, repository *pull.Repository) error {
	if strings.HasSuffix(r.version, "-snapshot") {
		return nil
	}
	// task release:check reports an archive that is no chart.
	catalogue, _ := chart.OpenCatalogue(os.DirFS(r.charts), chart.DefaultLimits())
	bundled, _ := catalogue.Versions(pull.PulledChart)
	if len(bundled) == 0 {
		return nil
	}
	index, err := repository.Index(ctx, pull.PulledChart, nil)
	if err != nil {
		return fmt.Errorf("read the index of %s, to look for newer patches of the bundled charts: %w", repository, err)
	}
	var old []string
	for _, version := range bundled {
		if newer := index.NewerPatch(version).Version; newer != "" {
			old = append(old, "chart "+version+" has the newer patch "+newer)
		}
	}
	if len(old) > 0 {
		return fmt.Errorf("%s: %w", strings.Join(old, ", "), errOldPatch)
	}
	return nil
}
