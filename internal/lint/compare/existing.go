package compare

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// dropExisting removes and counts the findings that the base has too. A changed release that could not be checked stays reported.
func (c *Comparison) dropExisting() {
	// Indexes, line numbers and chart versions shift without making a finding new.
	shifting := regexp.MustCompile(`\[\d+\]|(?:line |:)\d+|\d+\.\d+\.\d+`)
	key := func(s *side, e *lint.Entry, f lint.Finding) string {
		where := fmt.Sprint(cmp.Or(f.Source.Path, f.Field), "\x00", f.Object.Field, "\x00", cmp.Or(f.Value, f.Message))
		return fmt.Sprintf("%q", []string{
			s.cluster(e), fmt.Sprint(e.Resource), e.Application(), string(f.Code), f.Severity.String(), f.Object.Kind, shifting.ReplaceAllString(where, ""),
		})
	}
	old := map[string]int{}
	for _, e := range c.base.entries {
		for _, f := range e.Findings {
			old[key(c.base, e, f)]++
		}
	}
	changed, unchecked := c.changedEntries(), 0
	for _, e := range c.head.entries {
		e.Findings = slices.DeleteFunc(e.Findings, func(f lint.Finding) bool {
			k := key(c.head, e, f)
			if old[k] == 0 || e.Failure != nil || f.Unchecked != "" && changed[e] {
				return false
			}
			if f.Unchecked != "" {
				unchecked++
			}
			old[k]--
			c.Result.Existing++
			return true
		})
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
func (c *Comparison) reportGaps() {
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
