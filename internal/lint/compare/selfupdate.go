package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// appliesItself reports whether a resource gets its spec from its own build, as the first Kustomization of a cluster does.
func (n *node) appliesItself() bool {
	by := n.entry.Document.AppliedBy()
	if by == nil || n.implied || n.release != nil {
		return false
	}
	id := identify(by.Object)
	return id.kind == n.id.kind && id.name == n.id.name && (id.namespace == n.id.namespace || id.namespace == "")
}

// leftBehind reports whether a resource of the base is removed from the repository, and nothing deletes it from the cluster.
func (n *node) leftBehind() bool {
	applies := n.id.kind == kindKustomization || n.id.kind == kindApplication
	return applies && n.twin == nil && n.owner != nil && n.heir() == nil && n.known() && deletionOf(n) == nil
}

// reportSelfUpdates reports the resources that cannot build the commit with their old spec, and never get another: those that apply
// themselves, and those that are left behind.
func (c *Comparison) reportSelfUpdates(ctx context.Context) {
	for _, n := range c.base.nodes {
		s := n.oldSpec()
		if s != nil && n.leftBehind() && s.buildsNothing() {
			c.reportHazard(n, c.causes(ctx, &change{before: n}, nil)[0], finding.Fault{
				Code: finding.SpecNotApplied, Remedy: "keep its files until it is deleted",
				Message: n.String() + " is removed from the repository and stays in the cluster, where its old spec can no longer build its source",
			}, "it is deleted by hand")
		}
		if s == nil || n.twin == nil || !n.appliesItself() || !n.specChanged() || !n.twin.appliesItself() || !s.buildsNothing() {
			continue
		}
		at, what := c.firstEdit(ctx, n.twin)
		c.report(n.twin.entry, at, finding.Fault{
			Severity: finding.Warning, Code: finding.SpecNotApplied,
			Message: n.String() + " applies itself, and its old spec cannot build this commit, so it never gets the change to " + what,
			Remedy:  "keep the old files until the new spec is applied, or apply it by hand after the merge",
		})
	}
}

// buildsNothing reports whether the build of the step's applier fails, although that of the base works.
func (s *step) buildsNothing() bool {
	before, after := s.change.base, s.change.head
	if len(before.nodes) < 2 || len(after.nodes) != 1 {
		return false
	}
	return slices.ContainsFunc(after.entries, func(e *lint.Entry) bool {
		return e.Refused() || e.Document.Problem != nil || slices.ContainsFunc(e.Findings, func(f lint.Finding) bool { return f.Code == finding.NotBuilt })
	})
}
