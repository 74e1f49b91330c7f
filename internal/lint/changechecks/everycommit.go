package changechecks

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkRevisionStrategy checks the HelmReleases with reconcileStrategy: Revision. Flux appends the commit to the
// version of their chart, so even an unrelated commit upgrades them. That is harmful if the upgrade does not render,
// or if .Chart.Version is a part of a name or of an immutable field.
func checkRevisionStrategy(ctx context.Context, comparison *compare.Comparison) []Finding {
	// A cluster without a change may not have been rendered, so it is left out.
	changedClusters := map[string]bool{}
	for _, change := range comparison.Changes {
		node := cmp.Or(change.After, change.Before)
		changedClusters[node.Cluster()] = true
	}

	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if !isActiveFluxRelease(release) || !isUpgradedByEveryCommit(release) {
			continue
		}
		if !changedClusters[release.Resource.Cluster()] {
			continue
		}

		findings = append(findings, checkUpgradeByCommit(ctx, release)...)

		nextObjects := release.WithCommitInVersion(ctx)
		if nextObjects == nil {
			continue
		}

		for _, node := range release.Objects {
			hasRandomOutput := node.SecondRender != nil
			if node.Role == deploy.Regular && !hasRandomOutput {
				findings = append(findings, checkVersionInObject(ctx, comparison, node, nextObjects)...)
			}
		}
	}

	return findings
}

// isActiveFluxRelease reports whether a release renders, and Flux reconciles it automatically.
func isActiveFluxRelease(release *compare.ReleaseNode) bool {
	return release.Applier == chartcheck.Flux && release.Rendered != nil && release.Resource.ReconcilesAutomatically()
}

// isUpgradedByEveryCommit reports whether a release has a chart of this repository with the commit in its version.
func isUpgradedByEveryCommit(release *compare.ReleaseNode) bool {
	_, inRepository := release.ChartFolder()
	return inRepository && release.Entry.VersionHasRevision()
}

// checkUpgradeByCommit reports a release that renders as an install, but not as the upgrade that a commit starts.
// This is an error only for the change that sets the strategy on an installed release.
func checkUpgradeByCommit(ctx context.Context, release *compare.ReleaseNode) []Finding {
	if release.Upgrade != nil {
		return nil // The change starts an upgrade anyway, which checkHelmUpgrades covers.
	}

	err := release.TryUpgrade(ctx)
	if err == nil || isLookupFailure(err) || ctx.Err() != nil {
		return nil
	}

	running := cmp.Or(release.InOtherRevision, release)
	faults := release.Check.RenderFailureFaults(release.Tools, err)
	faults = asUpgradeFailures(release, faults, compare.CertainUnless(unansweredLookupCondition(release, running)))

	findings := make([]Finding, len(faults))
	for i, fault := range faults {
		fault = fault.WithNote("with reconcileStrategy Revision every commit starts an upgrade")
		switch {
		case release.InOtherRevision == nil || running.ReinstallField() != "":
			fault = fault.Lower(finding.Because("this change installs the release, and the next commit fails"))
		case isUpgradedByEveryCommit(running):
			fault = fault.Lower(finding.Because("any other commit fails in the same way"))
		}
		findings[i] = findingAtEdit(release.Entry, strategyEdit(release), fault)
	}

	return findings
}

// checkVersionInObject reports an object that has the chart version in its name or in an immutable field.
// nextObjects are the objects of its release, rendered with a commit in the version.
func checkVersionInObject(
	ctx context.Context,
	comparison *compare.Comparison,
	node *compare.Node,
	nextObjects []*compare.Node,
) []Finding {
	const reason = "with reconcileStrategy Revision every commit changes .Chart.Version"

	edit := strategyEdit(node.Release)
	unless := unknownInputCondition(comparison, node, nil)
	if node.InOtherRevision == nil {
		unless = "no commit follows this one"
	}

	i := slices.IndexFunc(nextObjects, func(next *compare.Node) bool { return next.ID == node.ID })
	if i < 0 {
		// Each commit renames the object, which only matters if data is pruned with the old name.
		if !node.HoldsData() || !node.DeleteRule().Prunes {
			return nil
		}

		fault := dataLossFault(node, reason+", which is a part of its name").Advise("keep the version out of its name")
		certainty := compare.CertainUnless(unless).Merge(certaintyOfDeletedData(node))
		return []Finding{objectFinding(node, edit, fault, certainty)}
	}

	next := nextObjects[i]
	if reflect.DeepEqual(node.Object, next.Object) {
		return nil
	}

	const serverSide = false
	refusals := hazard.UpdateRefusals(ctx, node.Unstructured, next.Unstructured, serverSide)
	if len(refusals) == 0 {
		return nil
	}

	fault := updateRefusedFault(node, refusals[0]).WithoutFixes().WithNote(reason)
	fault.Remedy = "keep the version out of that field: write the value that the running object has into the template"
	certainty := compare.CertainUnless(unless, refusals[0].Unless)
	return []Finding{objectFinding(node, edit, fault, certainty).covering(node)}
}

// strategyEdit returns the line of a HelmRelease that sets its reconcileStrategy, or that names the HelmChart with it.
func strategyEdit(release *compare.ReleaseNode) compare.Edit {
	if release.Resource.ValueAt("spec", "chartRef") != nil {
		return release.FieldEdit("spec.chartRef")
	}

	return release.FieldEdit("spec.chart.spec.reconcileStrategy")
}
