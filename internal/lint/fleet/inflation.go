package fleet

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// InflateCharts renders the helmCharts of kustomization files, which Kustomize calls inflation, and returns
// a snapshot that was built again with their output.
//
// This is only done for builds whose other objects depend on a chart's objects. For example, a namePrefix
// also changes a manifest's reference to the Service of a chart, but only if Kustomize sees that Service.
func InflateCharts(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*repo.Snapshot, error) {
	kustomizations := kustomizationsToInflate(snapshot)
	if len(kustomizations) == 0 || options.NoRender {
		return snapshot, nil
	}

	options = renderOnlyOptions(options, kustomizations)
	options.Keep = true
	result, err := Run(ctx, snapshot, options)
	if err != nil {
		return nil, err
	}

	var charts []*build.Chart
	for _, entry := range result.Entries {
		if inflationOf(entry) != nil && entry.Release.Rendered != nil {
			charts = append(charts, toBuildChart(entry.Release, options.Cluster(entry.Cluster)))
		}
	}
	if len(charts) == 0 {
		return snapshot, nil
	}

	return snapshot.WithCharts(ctx, charts)
}

// kustomizationsToInflate returns copies of the kustomization files whose builds depend on their charts.
// The copies are marked so that a run only collects the output of the charts.
func kustomizationsToInflate(snapshot *repo.Snapshot) []*repo.Document {
	var kustomizations []*repo.Document
	for _, doc := range snapshot.Documents {
		if doc.Built == nil || doc.Built.Inflation == nil || !doc.Built.Inflation.Entangled {
			continue
		}

		built := *doc.Built
		built.Inflation = built.Inflation.Deferred()

		copied := *doc
		copied.Built = &built
		kustomizations = append(kustomizations, &copied)
	}

	return kustomizations
}

// renderOnlyOptions returns the options for a preparatory run that only renders the releases of the documents.
func renderOnlyOptions(options lint.Options, documents []*repo.Document) lint.Options {
	options.Documents = documents
	options.Roots = nil
	options.Policies = nil
	options.Checks = nil
	options.Progress = nil
	return options
}

// buildChartsTogether verifies that Kustomize accepts all charts of a build at once. Charts that cannot change
// each other have so far been built one by one, which does not reveal conflicts between them.
func (c *clusterState) buildChartsTogether() {
	type buildKey struct {
		digest  memo.Digest
		applier *build.Resource
	}
	renderedByBuild := map[buildKey][]*lint.Entry{}
	alreadyFailed := map[buildKey]bool{}

	for _, entry := range c.Entries {
		inflation := inflationOf(entry)
		if inflation == nil || !inflation.Separate {
			continue
		}

		key := buildKey{digest: inflation.Build, applier: entry.Document.AppliedBy()}
		if entry.Release.Rendered != nil {
			renderedByBuild[key] = append(renderedByBuild[key], entry)
		} else if failsInKustomize(entry) {
			alreadyFailed[key] = true
		}
	}

	for key, entries := range renderedByBuild {
		if !alreadyFailed[key] {
			c.checkCombinedBuild(entries)
		}
	}
}

// checkCombinedBuild runs one build with the charts of all entries, and reports a failure on one of them.
func (c *clusterState) checkCombinedBuild(entries []*lint.Entry) {
	charts := make([]*build.Chart, len(entries))
	for i, entry := range entries {
		charts[i] = toBuildChart(entry.Release, c.Target)
	}

	failure := inflationOf(entries[0]).BuildWhole(charts)
	if failure == nil {
		return
	}

	failedEntry := entries[failure.Chart]
	fault := inflationOf(failedEntry).Fault(failure)
	if failure.Incomplete {
		fault = gitops.LowerPatchFailure(fault)
	}

	// Kustomize's message can quote a secret from any chart of the build.
	faults := []finding.Fault{fault}
	for _, entry := range entries {
		release := entry.Release
		faults = chartcheck.Masked(faults, release.Effective, release.Key.Name, release.Key.Namespace)
	}

	addReleaseFaults(c.Snapshot, failedEntry, faults)
}

// addReleaseFaults adds the faults of a release to its entry, in order.
// If a Kustomize patch fails on the chart's output, that fault is reported at the patch.
func addReleaseFaults(snapshot *repo.Snapshot, entry *lint.Entry, faults []finding.Fault) {
	patchIndex := slices.IndexFunc(faults, func(fault finding.Fault) bool {
		return fault.Code == finding.PostRenderFailed && fault.Subject != ""
	})

	for i, fault := range faults {
		if i == patchIndex && inflationOf(entry) != nil {
			addPatchFault(snapshot, entry, fault)
		} else {
			entry.Add(fault)
		}
	}
}

// addPatchFault adds a fault at the patch that its Subject names, or at the release if the patch cannot be found.
func addPatchFault(snapshot *repo.Snapshot, entry *lint.Entry, fault finding.Fault) {
	patch, found := inflationOf(entry).PositionOfPatch(fault.Subject)
	if !found {
		entry.Add(fault)
		return
	}

	position := repo.Position{File: snapshot.DisplayPath(patch.File), Line: patch.Line, Column: max(patch.Column, 1)}
	entry.AddAt(repo.Located{Position: position, Fault: fault})
}

// inflationOf returns the Kustomize build around an entry's release, or nil unless a kustomization file declares it.
func inflationOf(entry *lint.Entry) *gitops.Inflated {
	if entry.Release == nil || entry.Release.GitOps == nil {
		return nil
	}

	return entry.Release.GitOps.PostRender.Inflated
}

// toBuildChart converts a rendered release to an input of a Kustomize build.
func toBuildChart(release *lint.Release, target lint.Target) *build.Chart {
	return release.GitOps.ChartOfBuild(release.Chart, *release.Rendered, release.Missing, target.Assumed)
}
