package compare

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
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
		f.Field = ""
		f.Source = values.Source{}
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
func (s *Side) findings() map[subject][]lint.Finding {
	out := map[subject][]lint.Finding{}
	for _, e := range s.Entries {
		for _, f := range e.Findings {
			out[s.subject(e)] = append(out[s.subject(e)], f)
		}
	}
	return out
}

// existing is finding.Existing for those of one subject.
func existing(before, after []lint.Finding) []bool {
	faults := func(found []lint.Finding) []finding.Fault {
		out := make([]finding.Fault, len(found))
		for i, f := range found {
			out[i] = withoutOrigin(f.Fault)
		}
		return out
	}
	return finding.Existing(faults(before), faults(after))
}

// NewFindings returns the findings of an entry that the change is to answer for.
func (c *Comparison) NewFindings(e *lint.Entry) []lint.Finding {
	var out []lint.Finding
	old := c.old()[e]
	for i, f := range e.Findings {
		if i >= len(old) || !old[i] {
			out = append(out, f)
		}
	}
	return out
}

// HideExisting removes and counts all other findings.
func (c *Comparison) HideExisting() {
	unchecked := 0
	var broken []string
	for _, e := range c.Head.Entries {
		for i, old := range c.old()[e] {
			if old && e.Findings[i].Unchecked != "" {
				unchecked++
			} else if old {
				broken = appendNew(broken, e.Document.FailedBuild)
			}
		}
		old := c.old()[e]
		c.Result.Existing += e.Hide(lint.Existing, func(i int, _ lint.Finding) bool { return i < len(old) && old[i] })
		e.Findings = c.Head.editedFilesFirst(e.Findings)
		if e.Resource == nil && len(e.Findings) == 0 {
			e.State = lint.Skipped
		}
	}

	clear(c.old())
	if len(broken) > 0 {
		c.Result.Notes = append(c.Result.Notes, "the build fails in the base too: "+finding.List(broken, 5))
	}
	if unchecked > 0 {
		c.Result.Notes = append(
			c.Result.Notes,
			fmt.Sprintf("not checked in the base either: %d; run without --base to list them", unchecked),
		)
	}
}

// editedFilesFirst moves the unread values files that the change edits to the front: the line that
// counts them names only the first.
func (s *Side) editedFilesFirst(found []lint.Finding) []lint.Finding {
	var edited, others []lint.Finding
	for _, f := range found {
		if f.Code == finding.ValuesFileUnused && s.files.hasChangedFile(f) {
			edited = append(edited, f)
		} else {
			others = append(others, f)
		}
	}
	return append(edited, others...)
}

// findOld marks the findings that the base has too. A gap in something that the change edits stays reported.
func (c *Comparison) findOld() map[*lint.Entry][]bool {
	before := c.Base.findings()
	after := c.Head.findings()
	existed := map[subject][]bool{}
	displaced := c.displacedWarnings(before, after)
	for of, found := range after {
		old := before[of]
		if old == nil {
			old = displaced[subject{resource: of.resource, application: of.application}]
		}
		existed[of] = existing(old, found)
	}

	changed := c.changedEntries()
	late := wrongOrders(before)
	mayBeOld := c.uncomparedOrders()
	out := map[*lint.Entry][]bool{}
	for _, e := range c.Head.Entries {
		of := c.Head.subject(e)
		for i, f := range e.Findings {
			isLate := f.Code == finding.AppliedTooLate
			wasLate := isLate && late[wrongOrder{of.cluster, f.Value}]
			mayHaveBeenLate := isLate && mayBeOld(e, f)
			inBase := existed[of][i] || wasLate || mayHaveBeenLate
			hidesChange := f.Unchecked != "" && cmp.Or(changed[e], c.Head.editsUnchecked(e, f))
			if f.Unchecked == gitops.CauseOCI {
				hidesChange = !slices.ContainsFunc(c.Head.Nodes, func(n *Node) bool {
					return slices.Contains(n.OwnEntries, e) && !n.editsOCISources()
				})
			}
			excused := c.Base.CountsAsExisting == nil || c.Base.CountsAsExisting(f)
			out[e] = append(out[e], inBase && excused && !hidesChange && e.Failure == nil)
		}

		existed[of] = existed[of][len(e.Findings):]
	}

	return out
}

// displacedWarnings returns those of the base that their cluster no longer has, without that
// cluster, if a build fails in one revision. The folders of that build are then checked by
// themselves.
func (c *Comparison) displacedWarnings(before, after map[subject][]lint.Finding) map[subject][]lint.Finding {
	if len(c.Base.FailuresOnlyInRevision())+len(c.Head.FailuresOnlyInRevision()) == 0 {
		return nil
	}
	out := map[subject][]lint.Finding{}
	for of, found := range before {
		anywhere := subject{resource: of.resource, application: of.application}
		for _, f := range found {
			if after[of] == nil && f.Severity == finding.Warning && f.Unchecked == "" {
				out[anywhere] = append(out[anywhere], f)
			}
		}
	}
	return out
}

// editsUnchecked reports whether the change edits the files behind a finding that says what is not checked.
func (s *Side) editsUnchecked(e *lint.Entry, f lint.Finding) bool {
	switch {
	case e.Document.FailedBuild != "":
		return s.editsBuild(e.Document)
	case f.Code == finding.ValuesFileUnused:
		return s.files.hasChangedFile(f)
	}
	return f.Code == finding.NotBuilt && s.files.reachUnbuilt(e)
}

// wrongOrder belongs to its cluster: its finding stands at any one of the objects that wait.
type wrongOrder struct{ cluster, identity string }

func wrongOrders(findings map[subject][]lint.Finding) map[wrongOrder]bool {
	out := map[wrongOrder]bool{}
	for of, found := range findings {
		for _, f := range found {
			if f.Code == finding.AppliedTooLate && f.Value != "" {
				out[wrongOrder{of.cluster, f.Value}] = true
			}
		}
	}
	return out
}

// uncomparedOrders returns the test for a wrong order that the base may have had unseen: it
// involves a release that only the new revision renders, and the change edits neither the object
// that waits nor a dependency. That release is reported as not compared.
func (c *Comparison) uncomparedOrders() func(*lint.Entry, lint.Finding) bool {
	edited := map[*lint.Entry]bool{}
	reordered := map[string]bool{}
	for _, ch := range c.Changes {
		if n := ch.After; n != nil {
			edited[n.Entry] = true
			if n.InOtherRevision != nil && !sameOrder(n, n.InOtherRevision) {
				reordered[n.Cluster()] = true
			}
		}
	}

	revealed := slices.DeleteFunc(slices.Clone(c.Head.Releases), func(r *ReleaseNode) bool {
		if r.Rendered == nil || r.InOtherRevision == nil {
			return true
		}
		// A release that failed may be compared with an earlier commit, and then leaves no gap.
		return r.InOtherRevision.RenderFailure().Unchecked == "" || !r.InOtherRevision.isAffectedGap()
	})
	return func(e *lint.Entry, f lint.Finding) bool {
		return !reordered[e.Cluster] && slices.ContainsFunc(revealed, func(r *ReleaseNode) bool {
			provides := r.Entry.Cluster == e.Cluster && !edited[e] && slices.Contains(f.Involves, r.Resource.String())
			return r.Entry == e || provides
		})
	}
}

// sameOrder reports whether two revisions of a resource wait for the same things.
func sameOrder(a, b *Node) bool {
	differs := func(field string) bool { return !reflect.DeepEqual(a.ValueAt("spec", field), b.ValueAt("spec", field)) }
	sameOwner := a.Owner == nil || a.Owner.InOtherRevision == b.Owner
	return sameOwner && !slices.ContainsFunc([]string{"dependsOn", "wait", "healthChecks"}, differs)
}

// changedEntries returns the entries whose release or, without one, whose resource is edited.
func (c *Comparison) changedEntries() map[*lint.Entry]bool {
	changed := map[*lint.Entry]bool{}
	for _, ch := range c.Changes {
		for _, e := range cmp.Or(ch.After, ch.Before).OwnEntries {
			changed[e] = true
		}
	}
	for _, r := range c.Head.Releases {
		changed[r.Entry] = r.Edited
	}
	return changed
}

// RenderFailure returns the finding that kept a release from being rendered.
func (r *ReleaseNode) RenderFailure() finding.Fault {
	if i := slices.IndexFunc(r.Entry.Findings, StopsRender); i >= 0 && r.Rendered == nil {
		return r.Entry.Findings[i].Fault
	}
	return finding.Fault{Message: "its values are incomplete"}
}

// StopsRender reports whether a finding can be the reason why its release is not rendered.
func StopsRender(f lint.Finding) bool {
	return f.Unchecked != "" || f.Severity == finding.Error || f.Code == finding.RenderFailed
}
