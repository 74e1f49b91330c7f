package changechecks

import (
	"context"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// lostSources returns the roots and HelmReleases that are removed together with their files, and
// that nothing deletes from the cluster. A root that goes while another one stays is taken for a
// cluster that is retired.
func lostSources(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	rootStays := slices.ContainsFunc(c.Head.Nodes, (*compare.Node).AppliesItself)
	for _, n := range c.Base.Nodes {
		if n.InOtherRevision != nil || !n.IsKnownInBothRevisions() {
			continue
		}

		lost := ""
		unless := "it is deleted by hand"
		folder, inGit := n.ChartFolder()
		switch step := n.OldSpecStep(); {
		case n.AppliesItself() && !rootStays && step != nil && step.BreaksBuild():
			lost = "its old spec can no longer build its source"
			unless = "the cluster is retired"
		case n.Kind == flux.KindHelmRelease && n.Owner != nil && inGit && !c.Head.HasPath(path.Join(folder, "Chart.yaml")):
			lost = "it no longer finds its chart " + folder
		}

		if lost == "" || n.AppliedInHead() != nil || n.Deletion() != nil {
			continue
		}

		out = append(out, objectFinding(n, c.CausingEdits(ctx, &compare.Change{Before: n}, nil)[0], finding.Fault{
			Code:    finding.SpecNotApplied,
			Remedy:  "keep its files until it is deleted from the cluster",
			Message: n.String() + " is removed from the repository and stays in the cluster, where " + lost,
		}, compare.CertainUnless(unless)))
	}

	return out
}
