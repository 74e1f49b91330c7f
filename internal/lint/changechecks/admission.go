package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// UpdateChecker is a lint.Checker whose webhook judges an update by what is running.
type UpdateChecker interface {
	// CheckUpdate returns the faults of a resource whose previous revision is running.
	CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error)
}

// refusedAdmissions returns what a webhook says about the update of a resource, and the check of
// the new revision has not reported.
func refusedAdmissions(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		checker, ok := c.Head.Options.Checkers.For(r.Entry.Object.GroupVersionKind()).(UpdateChecker)
		if !ok || r.HasSameInputs || r.InOtherRevision == nil {
			continue
		}

		faults, err := checker.CheckUpdate(ctx, c.Base.Request(r.InOtherRevision.Entry), c.Head.Request(r.Entry))
		if err != nil {
			out = append(out, Finding{Entry: r.Entry, Failure: err})
		}

		reported := slices.Clone(r.Entry.Findings)
		for _, f := range faults {
			if !slices.ContainsFunc(reported, func(known lint.Finding) bool {
				return known.Code == f.Code && known.Field == f.Field
			}) {
				out, reported = append(out, Finding{Fault: f, Entry: r.Entry}), append(reported, lint.Finding{Fault: f})
			}
		}
	}

	return out
}

// reviewedAsUpdate reports whether an object is of a GitLabCore in both revisions, so that its
// webhook judges the change.
func reviewedAsUpdate(c *compare.Comparison, n *compare.Node) bool {
	r := n.Release
	if r == nil || r.InOtherRevision == nil || r.Entry.Object.GetKind() != "GitLabCore" {
		return false
	}
	_, ok := c.Head.Options.Checkers.For(r.Entry.Object.GroupVersionKind()).(UpdateChecker)
	return ok
}
