package fleet

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// clusterState tracks the progress of one cluster. Documents are processed concurrently, and the goroutine that
// finishes the last document of a cluster runs its checks. The rendered objects can thus be freed early.
type clusterState struct {
	lint.Cluster
	// resources looks up the objects that the files declare for the cluster.
	resources *repo.Cluster
	// stage is the stage that the cluster has reached or is advancing to.
	stage stage
	// documentIndexes are the positions of the cluster's documents in Fleet.documents.
	documentIndexes []int
	// pendingDocuments counts the documents that have not reached the stage yet.
	pendingDocuments atomic.Int64
	// hiddenWarningPaths has one path for each warning that was hidden because nothing applies its file.
	hiddenWarningPaths []string
	// gapNotes is the result of GapNotes at the end of the checks.
	gapNotes []string
}

// newClusterState returns a cluster without entries. The sharedGaps are the unrendered releases that may belong
// to any cluster.
func (f *Fleet) newClusterState(name string, sharedGaps []lint.Gap) *clusterState {
	cluster := &clusterState{
		resources: f.snapshot.Cluster(name),
		Name:      name,
		Target:    f.options.Cluster(name),
		Cache:     f.options.Cache,
		Snapshot:  f.snapshot,
		Gaps:      append(failedBuildGaps(f.snapshot, name), sharedGaps...),
		Layout:    layoutForCluster(f.layout, name),
	}

	if f.options.Policies != nil {
		cluster.Policies = func(namespace string) policy.Set { return f.options.Policies(name, namespace) }
	}

	return cluster
}

// finishDocument records that a document has its entries. After the last document of a cluster, it collects
// the cluster's entries, and runs the checks if the stage calls for them.
func (f *Fleet) finishDocument(ctx context.Context, documentIndex int) error {
	cluster := f.clusters[f.documents[documentIndex].Cluster]
	if f.options.Progress != nil && cluster.stage == stageChecked {
		f.options.Progress()
	}

	if remaining := cluster.pendingDocuments.Add(-1); remaining > 0 {
		return nil
	}

	cluster.Entries = nil
	for _, index := range cluster.documentIndexes {
		cluster.Entries = append(cluster.Entries, f.entries[index]...)
	}

	if cluster.stage != stageChecked {
		return nil
	}

	return f.checkCluster(ctx, cluster)
}

// checkCluster runs the checks that need all objects of a cluster.
// It then frees the rendered objects, unless Options.Keep is set.
func (f *Fleet) checkCluster(ctx context.Context, cluster *clusterState) error {
	cluster.buildChartsTogether()
	cluster.CollectObjects(f.options.CRDs)

	for _, check := range f.options.Checks {
		if err := cluster.runCheck(ctx, check); err != nil {
			return err
		}
	}

	cluster.gapNotes = cluster.GapNotes()
	cluster.Notes = append(cluster.Notes, cluster.gapNotes...)
	cluster.FreeMemory(f.options.Keep)

	for _, entry := range cluster.Entries {
		f.reviseFindings(cluster, entry)
	}

	if !f.options.Keep {
		cluster.dropRenders()
	}

	return nil
}

// runCheck runs one check of the whole cluster. A panic becomes a finding.
func (c *clusterState) runCheck(ctx context.Context, check lint.Check) (err error) {
	lint.RunWithRecovery(c.Entries, func() { err = check(ctx, &c.Cluster) })
	return err
}

// reviseFindings adjusts the findings of an entry whose inputs are incomplete, or whose file may not be deployed.
// The order matters, because each step reads the severities that the earlier steps have left.
func (f *Fleet) reviseFindings(cluster *clusterState, entry *lint.Entry) {
	if entry.UsesGuessedValues() {
		f.lowerErrorsFromDefaults(entry)
		f.skipUndeployedDefaults(entry)
	}

	entry.LeftOver = cluster.Layout.Managed && cluster.isLeftOver(entry) && !cluster.mayBeGenerated(entry.Document)

	f.skipGitCryptErrors(entry)
	f.markUnrenderedAsUnchecked(entry)
	cluster.relaxBaseFindings(entry)
	cluster.hideUnappliedWarnings(entry, f.options.Overview)
}

// markUnrenderedAsUnchecked keeps a release that was not rendered from passing silently.
// Unless the release has an error, one of its findings must say that it was not checked.
func (f *Fleet) markUnrenderedAsUnchecked(entry *lint.Entry) {
	if entry.RenderStatus() != lint.Unrendered || slices.ContainsFunc(entry.Findings, lint.Finding.IsBlocking) {
		return
	}

	index := slices.IndexFunc(entry.Findings, func(f lint.Finding) bool { return f.Code == finding.RenderFailed })
	if index < 0 {
		entry.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    entry.Release.GitOps.Fields.Spec,
			Message:  "not rendered: the chart's schema needs values that are not known here",
		})
		index = len(entry.Findings) - 1
	}

	warning := &entry.Findings[index]
	warning.Unchecked = finding.DependsOnCluster
	if entry.UsesGuessedValues() && entry.Parent == nil {
		warning.Fault = f.asRootChartGap(warning.Fault, entry.Document.ChartFolder)
	}
}

// dropRenders frees the charts and the rendered objects, except for the objects that are needed to mask secrets.
func (c *clusterState) dropRenders() {
	c.KeepForMasking()

	for _, entry := range c.Entries {
		release := entry.Release
		if release == nil {
			continue
		}

		release.Chart = nil
		release.Rendered = nil
		release.Check = chartcheck.Release{}
		release.Tools.Renderer = nil // The renderer of a chart in an overlay holds a whole Kustomize build.
	}
}
