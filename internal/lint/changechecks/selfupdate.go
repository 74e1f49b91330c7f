package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const adviceKeepOldFiles = "keep the old files in this commit, with the new spec in them, " +
	"and delete them after the cluster has applied it"

// checkSelfUpdates reports Kustomizations and Applications that get stuck with their old spec.
//
// A controller first applies a commit with the spec that the cluster already has. For example, if the folder of a
// cluster is renamed, its root Kustomization still builds the old path. That fails, so it never gets the new path.
func checkSelfUpdates(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, resource := range comparison.Base.Nodes {
		withOldSpec := resource.OldSpecStep()
		if withOldSpec == nil {
			continue
		}

		// A resource that is removed but not pruned never gets another spec.
		if resource.IsOrphaned() && withOldSpec.BreaksBuild() {
			orphan := reportFailingOrphan(ctx, comparison, resource, effectOldSpecFails, deletedByHandCondition)
			findings = append(findings, orphan)
		}

		if source := withOldSpec.PrunesOwnSource(); source != nil && resource.Deletion() == nil {
			findings = append(findings, reportPrunedSource(ctx, comparison, resource, source))
		}

		if updatesOwnSpec(resource) && withOldSpec.BreaksBuild() {
			findings = append(findings, reportUnreachableSpec(ctx, comparison, resource))
		}
	}

	return findings
}

// updatesOwnSpec reports whether a resource of the base gets a new spec, and has to apply that spec itself.
func updatesOwnSpec(resource *compare.Node) bool {
	updated := resource.InOtherRevision
	return updated != nil && resource.AppliesItself() && updated.AppliesItself() && resource.SpecChanged()
}

// reportPrunedSource returns the error for a root whose old spec prunes the source that its new spec needs.
func reportPrunedSource(ctx context.Context, comparison *compare.Comparison, root, source *compare.Node) Finding {
	edit, _ := firstSpecEdit(ctx, comparison, root.InOtherRevision)
	fault := finding.Fault{
		Severity: finding.Error,
		Code:     finding.SpecNotApplied,
		Message: root.String() + " first applies this commit with its old spec, which prunes " + source.String() +
			", so it can read no commit after that",
		Remedy: adviceKeepOldFiles,
	}
	return findingAtEdit(root.InOtherRevision.Entry, edit, fault)
}

// reportUnreachableSpec returns the warning for a root that cannot build the commit which holds its new spec.
func reportUnreachableSpec(ctx context.Context, comparison *compare.Comparison, root *compare.Node) Finding {
	edit, settings := firstSpecEdit(ctx, comparison, root.InOtherRevision)
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.SpecNotApplied,
		Message: root.String() + " applies itself: the cluster builds this commit with the old spec, " +
			"which fails, so it never gets the change to " + settings,
		Remedy: adviceKeepOldFiles,
		Fixes:  []finding.Fix{{Do: "apply the new spec with kubectl after the merge"}},
	}
	return findingAtEdit(root.InOtherRevision.Entry, edit, fault)
}
