package compare

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// subject is what a finding is about in both revisions.
type subject struct{ cluster, resource, application string }

func (s *Side) subject(e *lint.Entry) subject {
	return subject{s.cluster(e), fmt.Sprint(e.Resource), e.Application()}
}

// withoutOrigin returns a fault without what changes when values move between a resource, a ConfigMap and a file.
func withoutOrigin(f finding.Fault) finding.Fault {
	if f.Object.Kind != "" && f.Value != "" { // The rendered object and the digest of the problem identify it.
		f.Field, f.Source = "", values.Source{}
		return f
	}
	for _, parent := range []string{".values.", ".valuesObject.", ".valuesInline."} {
		if _, key, found := strings.Cut(f.Field, parent); found && f.Source.Path == "" {
			f.Source.Path = key
		}
	}
	return f
}

// findings returns those of each subject, in the order of the entries.
func (s *Side) findings() map[subject][]finding.Fault {
	out := map[subject][]finding.Fault{}
	for _, e := range s.Entries {
		for _, f := range e.Findings {
			out[s.subject(e)] = append(out[s.subject(e)], withoutOrigin(f.Fault))
		}
	}
	return out
}

// HideExisting removes and counts the findings that the base has too. A changed release that could not be checked stays reported.
func (c *Comparison) HideExisting() {
	c.allowForInstallMethod() // The severity is part of what makes two findings equal.
	existed := c.existed()
	changed, unchecked := c.changedEntries(), 0
	same := map[*lint.Entry]bool{}
	for _, r := range c.Head.Releases {
		same[r.Entry] = r.Same
	}
	c.Existing = map[*lint.Entry][]lint.Finding{}
	for _, e := range c.Head.Entries {
		of, found := c.Head.subject(e), e.Findings
		e.Findings = nil
		for i, f := range found {
			editedFile := f.Unchecked == repo.OtherTool && e.Resource == nil && len(c.Head.EditedLines(f.File)) > 0
			hidesChange := f.Unchecked != "" && changed[e]
			if editedFile || hidesChange || !existed[of][i] || e.Failure != nil {
				e.Findings = append(e.Findings, f)
				continue
			}
			c.Existing[e] = append(c.Existing[e], f)
			if c.Result.Existing++; f.Unchecked != "" {
				unchecked++
			}
		}
		existed[of] = existed[of][len(found):]
		switch {
		case same[e]:
			e.State = lint.Unchanged
		case e.Resource == nil && len(e.Findings) == 0:
			e.State = lint.Skipped
		case e.State == lint.Unchanged:
			e.State = lint.Checked
		}
	}
	if unchecked > 0 {
		c.Result.Notes = append(c.Result.Notes, fmt.Sprintf("not checked in the base either: %d; run without --base to list them", unchecked))
	}
}

// existed says for each finding of each subject whether the base has it too.
func (c *Comparison) existed() map[subject][]bool {
	old, existed := c.Base.findings(), map[subject][]bool{}
	// A wrong order belongs to its cluster: it stands at any one of the objects that wait.
	lateBefore := map[[2]string]bool{}
	for of, found := range old {
		for _, f := range found {
			if f.Code == finding.AppliedTooLate && f.Value != "" {
				lateBefore[[2]string{of.cluster, f.Value}] = true
			}
		}
	}
	for of, found := range c.Head.findings() {
		existed[of] = finding.Existing(old[of], found)
		for i, f := range found {
			if f.Code == finding.AppliedTooLate && lateBefore[[2]string{of.cluster, f.Value}] {
				existed[of][i] = true
			}
		}
	}
	return existed
}

// changedEntries returns the entries whose release or, without one, whose resource is edited.
func (c *Comparison) changedEntries() map[*lint.Entry]bool {
	changed := map[*lint.Entry]bool{}
	for _, ch := range c.Changes {
		for _, e := range cmp.Or(ch.After, ch.Before).Checks {
			changed[e] = true
		}
	}
	for _, r := range c.Head.Releases {
		changed[r.Entry] = r.Edited
	}
	return changed
}

// Obstacle returns the finding that kept a release from being rendered.
func (r *ReleaseNode) Obstacle() finding.Fault {
	for _, f := range r.Entry.Findings {
		stops := f.Unchecked != "" || f.Severity == finding.Error || f.Code == finding.RenderFailed
		if stops && r.Rendered == nil {
			return f.Fault
		}
	}
	return finding.Fault{Message: "its values are incomplete"}
}

// allowForInstallMethod turns into warnings what only server-side apply refuses in a release that exists. Flux upgrades a release the
// way it was installed, which the repository does not show.
func (c *Comparison) allowForInstallMethod() {
	for _, r := range c.Head.Releases {
		if r.Counterpart == nil {
			continue
		}
		for _, e := range []*lint.Entry{r.Entry, r.Counterpart.Entry} {
			for i, f := range e.Findings {
				if strings.Contains(f.Message, objectcheck.UnlessInstalledEarlier) {
					e.Findings[i].Severity = finding.Warning
				}
			}
		}
	}
}
