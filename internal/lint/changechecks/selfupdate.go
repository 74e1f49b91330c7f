package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const keepOldFiles = "keep the old files in this commit, with the new spec in them, " +
	"and delete them after the cluster has applied it"

// selfUpdates returns the resources that cannot build the commit with their old spec, and never get
// another: those that apply themselves, and those that are left behind.
func selfUpdates(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, n := range c.Base.Nodes {
		s := n.OldSpecStep()
		if s != nil && n.IsOrphaned() && s.BreaksBuild() {
			out = append(out, objectFinding(n, c.CausingEdits(ctx, &compare.Change{Before: n}, nil)[0], finding.Fault{
				Code:    finding.SpecNotApplied,
				Remedy:  "keep its files until it is deleted from the cluster",
				Message: n.String() + " is removed from the repository and stays in the cluster, where its old spec can no longer build its source",
			}, compare.CertainUnless("it is deleted by hand")))
		}
		if source := s.PrunesOwnSource(); source != nil && n.Deletion() == nil {
			at, _ := firstEdit(ctx, c, n.InOtherRevision)
			out = append(out, findingAtEdit(n.InOtherRevision.Entry, at, finding.Fault{
				Severity: finding.Error,
				Code:     finding.SpecNotApplied,
				Message:  n.String() + " first applies this commit with its old spec, which prunes " + source.String() + ", so it can read no commit after that",
				Remedy:   keepOldFiles,
			}))
		}
		if s == nil || n.InOtherRevision == nil || !n.AppliesItself() || !n.SpecChanged() ||
			!n.InOtherRevision.AppliesItself() ||
			!s.BreaksBuild() {
			continue
		}

		at, what := firstEdit(ctx, c, n.InOtherRevision)
		out = append(out, findingAtEdit(n.InOtherRevision.Entry, at, finding.Fault{
			Severity: finding.Warning,
			Code:     finding.SpecNotApplied,
			Message: n.String() + " applies itself: the cluster builds this commit with the old spec, " +
				"which fails, so it never gets the change to " + what,
			Remedy: keepOldFiles,
			Fixes:  []finding.Fix{{Do: "apply the new spec with kubectl after the merge"}},
		}))
	}

	return out
}
