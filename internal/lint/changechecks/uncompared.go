package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// uncomparedBuilds names the builds whose objects the base does not show, so that a deletion would go unnoticed.
func uncomparedBuilds(_ context.Context, c *compare.Comparison) []Finding {
	unbuilt := c.UnbuiltInBase()
	out := make([]Finding, len(unbuilt))
	for i, u := range unbuilt {
		problem := u.Entry.Document.Problem
		f := finding.Fault{
			Severity: finding.Warning, Code: finding.NotCompared, Unchecked: "base not built",
			Message: "the change is not compared, because the base revision does not build: " + problem.Message,
			Remedy:  "pass the last revision that was deployed to --base",
		}
		if problem.Code == finding.NotBuilt {
			f.Remedy = problem.Remedy
		}
		if u.Still {
			f.Message, f.Remedy = "the change is not compared, because neither revision builds: "+problem.Message, "repair the build"
		}
		out[i] = atEdit(u.Entry, compare.EditAt(problem.Position, !u.Still), f)
	}
	return out
}

// uncomparedReleases names the edited releases that cannot be compared, unless a new finding already says why.
func uncomparedReleases(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Base.Releases {
		if !r.Edited || c.Upgrades[r.Counterpart] != nil {
			continue
		}
		f, why := finding.Fault{Severity: finding.Warning, Code: finding.NotCompared}, r.Obstacle()
		if why.Unchecked != "" {
			f.Unchecked, f.Remedy = "base not rendered", why.Remedy
		}
		switch {
		case r.Counterpart == nil:
			if r.Rendered == nil && r.Entry.Document.ChartFolder == "" && r.Resource.Deletion() != nil {
				f.Message = "what the removal of this release deletes is not known: " + why.Message
				out = append(out, atEdit(r.Entry, r.Resource.Whole(), f))
			}
		case r.Counterpart.Rendered != nil || !slices.ContainsFunc(c.NewFindings(r.Counterpart.Entry), compare.StopsRender):
			f.Message = "the change is not compared, because the base revision does not render: " + why.Message
			out = append(out, Finding{Fault: f, Entry: r.Counterpart.Entry})
		}
	}
	return out
}
