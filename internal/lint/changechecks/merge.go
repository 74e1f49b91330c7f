package changechecks

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// overlap says what happens if a finding of the change and another one say the same.
type overlap struct {
	change, other finding.Code
	same          func(f Finding, at field, other lint.Finding) bool
	outcome       outcome
}

type outcome int

const (
	// replaces removes the other finding.
	replaces outcome = iota
	// inherits also takes over its fingerprint, so that code scanning sees the same finding before and after the merge.
	inherits
	// yields drops the finding of the change.
	yields
)

// overlaps is the only place where one finding affects another.
func overlaps() []overlap {
	return []overlap{
		// The change makes happen what the check of one revision foresaw.
		{finding.DataLoss, finding.DataLoss, foreseen, replaces},
		{finding.DataLoss, finding.RecreatedOnSync, foreseen, replaces},
		{finding.RecreatedOnSync, finding.RecreatedOnSync, foreseen, replaces},
		{finding.UpdateRefused, finding.UpdateRefused, foreseen, replaces},
		// An object needs only one reason.
		{finding.RecreatedOnSync, finding.RecreatedOnSync, sameObject, yields},
		{finding.UpdateRefused, finding.UpdateRefused, sameObject, yields},
		{finding.ReferenceMissing, finding.ReferenceMissing, sameInstallOnly, yields},
		{finding.ChartDowngrade, finding.VersionDowngrade, ofChange, yields},
		// The change tells more about a value.
		{finding.ValueDropped, finding.UnknownValue, enclosingValue, replaces},
		{finding.SchemaViolation, finding.SchemaViolation, sameValue, replaces},
		// A finding moves from a reference to the edit that breaks it. No code stands for any, if both have the same.
		{"", "", sameReference, inherits},
	}
}

// softening turns an error of a release into a warning, because of what the base tells.
type softening struct {
	applies func(*compare.ReleaseNode, lint.Finding) bool
	because string
}

func softenings() []softening {
	return []softening{
		{dependsOnInstallMethod, objectcheck.UnlessInstalledEarlier},
		{onlyAtInstall, "the upgrade of the running release is not affected, but an install on a new cluster fails"},
		{curedByReinstall, "Flux then uninstalls the release and installs it again"},
	}
}

func foreseen(f Finding, at field, other lint.Finding) bool {
	return other.Severity == finding.Warning && !other.Transition && sameObject(f, at, other)
}

func ofChange(_ Finding, _ field, other lint.Finding) bool { return other.Transition }

func sameObject(_ Finding, at field, other lint.Finding) bool {
	return at.path == nil && isSubjectOf(at.of, other)
}

func sameInstallOnly(f Finding, _ field, other lint.Finding) bool {
	return f.Subject != nil && f.Subject.Stage == compare.InstallOnly && other.Transition &&
		isSubjectOf(f.Subject, other)
}

func enclosingValue(f Finding, _ field, other lint.Finding) bool {
	return diff.IsWithin(cmp.Or(f.Source.Path, f.Field), cmp.Or(other.Source.Path, other.Field))
}

func sameValue(f Finding, _ field, other lint.Finding) bool {
	return f.Field == other.OriginalFault().Field
}

func sameReference(_ Finding, at field, other lint.Finding) bool {
	return at.path != nil && at.concerns(other)
}

// outcomeOf returns false unless a finding of the change overlaps with another one in one of some ways.
func outcomeOf(f Finding, at field, other lint.Finding, wanted ...outcome) (outcome, bool) {
	for _, row := range overlaps() {
		codes := cmp.Or(row.change, f.Code) == f.Code && cmp.Or(row.other, f.Code) == other.Code
		if codes && slices.Contains(wanted, row.outcome) && row.same(f, at, other) {
			return row.outcome, true
		}
	}
	return 0, false
}

// mergeFindings is the last pass: it hides old findings, and puts those of the checks into the result.
func mergeFindings(c *compare.Comparison, found []Finding) {
	c.HideExisting()
	rewordLateAdditions(c)
	found = withoutWeakerLosses(found)
	inherited := make([]string, len(found))
	for i, f := range found {
		inherited[i] = removeReplaced(f)
	}

	for i, f := range found {
		switch {
		case f.Failure != nil:
			f.Entry.Failure = f.Failure
		case f.Message != "" && !isRedundant(f):
			addFinding(c, f)
			last := &f.Entry.Findings[len(f.Entry.Findings)-1]
			last.Fingerprint = cmp.Or(inherited[i], last.Fingerprint)
			last.Code = f.Code
			last.StaysWarning = f.StaysWarning
		}
	}

	for _, r := range c.Head.Releases {
		for i, f := range r.Entry.Findings {
			for _, row := range softenings() {
				if f.Severity == finding.Error && row.applies(r, f) {
					f.Fault = f.Lower(finding.Because(row.because))
				}
			}
			r.Entry.Findings[i] = f
		}
	}
}

// withoutWeakerLosses drops each warning about a loss that an error reports for the same object at the same position.
func withoutWeakerLosses(found []Finding) []Finding {
	isLoss := func(f Finding, severity finding.Severity) bool {
		return f.Code == finding.DataLoss && f.Severity == severity && f.Subject != nil && f.At != nil
	}

	return slices.DeleteFunc(slices.Clone(found), func(f Finding) bool {
		return isLoss(f, finding.Warning) && slices.ContainsFunc(found, func(other Finding) bool {
			return isLoss(other, finding.Error) && other.Subject == f.Subject && other.At.Position == f.At.Position
		})
	})
}

// removeReplaced returns the fingerprint that the finding inherits through the first of its Covers, if any.
func removeReplaced(f Finding) (fingerprint string) {
	for i, at := range f.Covers {
		for _, e := range at.entries(f) {
			e.Hide(lint.Replaced, func(_ int, other lint.Finding) bool {
				result, overlaps := outcomeOf(f, at, other, replaces, inherits)
				if result == inherits && i == 0 {
					fingerprint = cmp.Or(fingerprint, other.Fingerprint)
				}
				return overlaps
			})
		}
	}
	return fingerprint
}

func isRedundant(f Finding) bool {
	return len(f.Covers) > 0 && slices.ContainsFunc(f.Entry.Findings, func(other lint.Finding) bool {
		_, overlaps := outcomeOf(f, f.Covers[0], other, yields)
		return overlaps
	})
}

// entries returns those that may have findings about the field.
func (at field) entries(f Finding) []*lint.Entry {
	switch {
	case at.path != nil:
		return append(slices.Clip(at.of.OwnEntries), at.of.Entry)
	case f.Subject != nil:
		return []*lint.Entry{at.of.Entry}
	}
	return []*lint.Entry{f.Entry}
}

// concerns reports whether a finding of the object's entry is about the field, or about the
// reference that the field is a part of.
func (at field) concerns(f lint.Finding) bool {
	name := f.OriginalFault().Field
	about := f.OriginalFault().Object
	if at.of.Release != nil && about.Name != "" {
		name = about.Field
		if about.Kind != at.of.GetKind() || about.Name != at.of.GetName() {
			return false
		}
	}
	matches := name == at.path.String() || name == at.path[:max(0, len(at.path)-1)].String()
	return matches && !f.Transition && f.Unchecked == ""
}

// isSubjectOf reports whether a finding of the object's entry is about the object.
func isSubjectOf(n *compare.Node, f lint.Finding) bool {
	if f.Object.Kind == "" {
		return n.Release == nil
	}
	return f.Object.Kind == n.GetKind() && f.Object.Name == n.GetName()
}

// addFinding appends a finding to its entry. An entry of the base joins the result, without the findings that it had.
func addFinding(c *compare.Comparison, f Finding) {
	e := f.Entry
	n := f.Subject
	if !slices.Contains(c.Result.Entries, e) {
		e.Findings = nil
		e.Hidden = nil
		e.Failure = nil
		c.Result.Entries = append(c.Result.Entries, e)
	}

	e.State = lint.Checked
	f.Code = cmp.Or(f.FormerCode, f.Code)
	if n != nil {
		f.Object = finding.Object{
			APIVersion: n.GetAPIVersion(),
			Kind:       n.GetKind(),
			Namespace:  n.ID.Namespace,
			Name:       n.ID.Name,
			Field:      f.Object.Field,
		}
	}

	switch {
	case f.Rendered:
		e.AddRendered(f.Fault)
	case f.At == nil:
		e.Add(f.Fault)
	default:
		f.Transition = true
		e.AddAt(repo.Located{Position: f.At.Position, Fault: f.Fault.At(f.At.Origin)})
	}

	if n != nil && n.Release == nil && e.Object.GetKind() == n.GetKind() && e.Object.GetNamespace() == "" &&
		n.ID.Namespace != "" {
		e.Resource.Namespace = n.ID.Namespace // Its Application puts it there.
	}
}
