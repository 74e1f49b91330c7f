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

// reportSelfUpdates reports a resource that applies itself and cannot build the commit with its old spec. It never gets the new one.
func (c *Comparison) reportSelfUpdates(ctx context.Context) {
	for _, n := range c.base.nodes {
		s := n.oldSpec()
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
	return slices.ContainsFunc(after.entries, func(e *lint.Entry) bool { return e.Refused() || e.Document.Problem != nil })
}
