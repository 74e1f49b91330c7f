package compare

import (
	"cmp"
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// subject is what a finding is about in both revisions.
type subject struct{ cluster, resource, application string }

func (s *side) subject(e *lint.Entry) subject {
	return subject{s.cluster(e), fmt.Sprint(e.Resource), e.Application()}
}

// findings returns those of each subject, in the order of the entries.
func (s *side) findings() map[subject][]finding.Fault {
	out := map[subject][]finding.Fault{}
	for _, e := range s.entries {
		for _, f := range e.Findings {
			out[s.subject(e)] = append(out[s.subject(e)], f.Fault)
		}
	}
	return out
}

// dropExisting removes and counts the findings that the base has too. A changed release that could not be checked stays reported.
func (c *Comparison) dropExisting(context.Context) {
	c.allowForInstallMethod() // The severity is part of what makes two findings equal.
	old, existed := c.base.findings(), map[subject][]bool{}
	for of, found := range c.head.findings() {
		existed[of] = finding.Existing(old[of], found)
	}
	changed, unchecked := c.changedEntries(), 0
	for _, e := range c.head.entries {
		of, found := c.head.subject(e), e.Findings
		e.Findings = nil
		for i, f := range found {
			edited := f.Unchecked == repo.OtherTool && e.Resource == nil && len(c.head.editedLines(f.File)) > 0
			if edited || !existed[of][i] || e.Failure != nil || f.Unchecked != "" && changed[e] {
				e.Findings = append(e.Findings, f)
			} else if c.Result.Existing++; f.Unchecked != "" {
				unchecked++
			}
		}
		existed[of] = existed[of][len(found):]
		e.Unchanged = e.Release != nil && !changed[e]
		e.Skipped = e.Skipped || e.Resource == nil && len(e.Findings) == 0
	}
	if unchecked > 0 {
		c.Result.Notes = append(c.Result.Notes, fmt.Sprintf("not checked in the base either: %d; run without --base to list them", unchecked))
	}
}

// changedEntries returns the entries whose release or, without one, whose resource changed.
func (c *Comparison) changedEntries() map[*lint.Entry]bool {
	changed := map[*lint.Entry]bool{}
	for _, ch := range c.changes {
		for _, e := range cmp.Or(ch.after, ch.before).checks {
			changed[e] = true
		}
	}
	for _, r := range c.head.releases {
		changed[r.entry] = !r.same
	}
	return changed
}

// reportGaps names the changed releases that cannot be compared, unless a new finding already says why.
func (c *Comparison) reportGaps(context.Context) {
	for _, r := range c.base.releases {
		if r.same || c.upgrades[r.twin] != nil {
			continue
		}
		f := finding.Fault{Severity: finding.Warning, Code: finding.NotCompared}
		why := r.obstacle()
		if why.Unchecked != "" {
			f.Unchecked, f.Remedy = "base not rendered", why.Remedy
		}
		switch {
		case r.twin == nil:
			if r.Rendered == nil && r.resource.known() && r.entry.Document.ChartFolder == "" && deletionOf(r.resource) != nil {
				f.Message = "what the removal of this release deletes is not known: " + why.Message
				c.report(r.entry, r.resource.whole(), f)
			}
		case r.twin.obstacle().Code == "":
			f.Message = "the change is not compared, because the base revision does not render: " + why.Message
			r.twin.entry.Add(f)
		}
	}
}

// obstacle returns the finding that kept a release from being rendered.
func (r *release) obstacle() finding.Fault {
	for _, f := range r.entry.Findings {
		if r.Rendered == nil && (f.Unchecked != "" || f.Severity == finding.Error || f.Code == finding.RenderFailed) {
			return f.Fault
		}
	}
	return finding.Fault{Message: "its values are incomplete"}
}
