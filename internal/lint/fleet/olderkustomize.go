package fleet

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Overlays are built like Kustomize 5.8, which refuses some overlays with helmCharts that 5.7 accepts.
// A cluster may still run 5.7, so such overlays get a second try before their failure is reported.

// RefusedOverlays returns the sorted folders of the overlays that failed with Kustomize 5.8,
// and that their cluster may build with 5.7.
func RefusedOverlays(entries []*lint.Entry) []string {
	var overlays []string
	for _, entry := range entries {
		chartBuild := inflationOf(entry)
		if chartBuild == nil {
			continue
		}

		canRetry := chartBuild.MayBe57 && !chartBuild.Kustomize57
		if canRetry && failsInKustomize(entry) {
			overlays = append(overlays, chartBuild.Root)
		}
	}

	slices.Sort(overlays)
	return slices.Compact(overlays)
}

// WithKustomize57 tries to build the overlays like Kustomize 5.7. It returns a snapshot that uses 5.7 for
// the overlays which that version accepts, and the folders of these overlays.
func WithKustomize57(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
	overlays []string,
) (*repo.Snapshot, []string, error) {
	if len(overlays) == 0 {
		return snapshot, nil, nil
	}

	rebuilt, err := snapshot.WithKustomize57(ctx, overlays)
	if err != nil {
		return nil, nil, err
	}

	rebuilt, err = InflateCharts(ctx, rebuilt, options)
	if err != nil {
		return nil, nil, err
	}

	kustomizations := kustomizationsWithCharts(rebuilt, overlays)
	result, err := Run(ctx, rebuilt, renderOnlyOptions(options, kustomizations))
	if err != nil {
		return nil, nil, err
	}

	// Start over without the overlays that still fail, so that they keep their findings from 5.8.
	accepted := acceptedOverlays(overlays, result.Entries)
	if len(accepted) < len(overlays) {
		return WithKustomize57(ctx, snapshot, options, accepted)
	}

	return rebuilt, accepted, nil
}

// kustomizationsWithCharts returns the kustomization files that declare the helmCharts of the overlays.
func kustomizationsWithCharts(snapshot *repo.Snapshot, overlays []string) []*repo.Document {
	documents := []*repo.Document{} // In lint.Options, nil would select all documents.
	for _, doc := range snapshot.Documents {
		hasCharts := doc.Built != nil && doc.Built.Inflation != nil
		if hasCharts && slices.Contains(overlays, doc.Built.Inflation.Root) {
			documents = append(documents, doc)
		}
	}

	return documents
}

// acceptedOverlays returns the overlays for which Kustomize 5.7 is possible and succeeds in every entry.
func acceptedOverlays(overlays []string, entries []*lint.Entry) []string {
	rejected := map[string]bool{}
	for _, entry := range entries {
		chartBuild := inflationOf(entry)
		if chartBuild == nil {
			continue
		}

		if failsInKustomize(entry) || !chartBuild.MayBe57 {
			rejected[chartBuild.Root] = true
		}
	}

	return slices.DeleteFunc(slices.Clone(overlays), func(overlay string) bool { return rejected[overlay] })
}

// failsInKustomize reports whether Kustomize refused the output of an entry's chart.
func failsInKustomize(entry *lint.Entry) bool {
	return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool { return f.Code == finding.PostRenderFailed })
}
