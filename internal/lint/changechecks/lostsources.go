package changechecks

import (
	"context"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const (
	effectOldSpecFails     = "its old spec can no longer build its source"
	deletedByHandCondition = "it is deleted by hand"
)

// checkLostSources warns of a HelmRelease or a root that is removed together with its files, while nothing deletes
// it from the cluster. It then stays there and fails. A root is a Kustomization or Application that applies itself.
func checkLostSources(ctx context.Context, comparison *compare.Comparison) []Finding {
	// If another root stays, a removed root is assumed to belong to a retired cluster.
	anotherRootStays := slices.ContainsFunc(comparison.Head.Nodes, (*compare.Node).AppliesItself)

	var findings []Finding
	for _, resource := range comparison.Base.Nodes {
		if resource.InOtherRevision != nil || !resource.IsKnownInBothRevisions() {
			continue
		}

		var effect, unless string
		chartFolder, losesChart := removedChartFolder(comparison.Head, resource)
		switch {
		case resource.AppliesItself() && !anotherRootStays && failsWithOldSpec(resource):
			effect = effectOldSpecFails
			unless = "the cluster is retired"
		case losesChart:
			effect = "it no longer finds its chart " + chartFolder
			unless = deletedByHandCondition
		default:
			continue
		}

		isOrphaned := resource.AppliedInHead() == nil && resource.Deletion() == nil
		if isOrphaned {
			findings = append(findings, reportFailingOrphan(ctx, comparison, resource, effect, unless))
		}
	}

	return findings
}

// failsWithOldSpec reports whether a resource of the base cannot build the files of the new revision.
func failsWithOldSpec(resource *compare.Node) bool {
	step := resource.OldSpecStep()
	return step != nil && step.BreaksBuild()
}

// removedChartFolder returns the chart folder of an applied HelmRelease, and whether the change removes that chart.
func removedChartFolder(head *compare.Side, resource *compare.Node) (folder string, isRemoved bool) {
	if resource.Kind != flux.KindHelmRelease || resource.Owner == nil {
		return "", false
	}

	folder, inRepository := resource.ChartFolder()
	return folder, inRepository && !head.HasPath(path.Join(folder, "Chart.yaml"))
}

// reportFailingOrphan returns the warning for a resource that stays in the cluster without its files.
// The effect says how the resource fails, and unless says when that does not matter.
func reportFailingOrphan(
	ctx context.Context,
	comparison *compare.Comparison,
	resource *compare.Node,
	effect, unless string,
) Finding {
	fault := finding.Fault{
		Code:    finding.SpecNotApplied,
		Message: resource.String() + " is removed from the repository and stays in the cluster, where " + effect,
		Remedy:  "keep its files until it is deleted from the cluster",
	}
	return objectFinding(resource, removalEdit(ctx, comparison, resource), fault, compare.CertainUnless(unless))
}
