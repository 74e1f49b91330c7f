package lint

import (
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Masker removes secrets from the output about some entries. Findings, names and notes keep their
// secrets until they are printed.
type Masker struct {
	// suspects are cheap to make, and may take a name for a secret. Few texts have a suspect, and
	// only those need the rendered objects.
	suspects func() []values.Redactor
	secrets  func() values.Redactor
}

// NewMasker returns the Masker for texts about some entries of one result.
func NewMasker(entries ...*Entry) Masker {
	if len(entries) == 0 || entries[0].change == nil {
		return *newMasker(entries, entries)
	}
	change := entries[0].change
	return Masker{
		suspects: sync.OnceValue(func() []values.Redactor {
			return append(slices.Clip(change.suspects()), secretsOfValues(entries))
		}),
		secrets: sync.OnceValue(func() values.Redactor { return change.secrets().With(SecretValues(entries...)) }),
	}
}

// ChangeMasker returns the Masker for a comparison, given the entries of all its revisions. It also
// knows what the change removes.
func ChangeMasker(entries []*Entry) *Masker {
	return newMasker(entries, slices.DeleteFunc(slices.Clone(entries), func(e *Entry) bool {
		return e.State == Unchanged
	}))
}

// newMasker takes the entries whose credentials are masked, and those among them that the output is about.
func newMasker(entries, subjects []*Entry) *Masker {
	return &Masker{
		suspects: sync.OnceValue(func() []values.Redactor {
			var snapshots []*repo.Snapshot
			var suspects []values.Redactor
			for _, e := range entries {
				if !slices.Contains(snapshots, e.snapshot) {
					snapshots, suspects = append(snapshots, e.snapshot), append(suspects, e.Secrets())
				}
			}
			return append(suspects, secretsOfValues(subjects))
		}),
		secrets: sync.OnceValue(func() values.Redactor { return Secrets(entries...).With(SecretValues(subjects...)) }),
	}
}

// MaskWith adds the secrets of a comparison to those of each entry.
func (r *Result) MaskWith(change *Masker) {
	r.change = change
	for _, e := range r.Entries {
		e.change = change
	}
}

// MaskLike gives the result the secrets of the comparison that another one comes from.
func (r *Result) MaskLike(other *Result) { r.MaskWith(other.change) }

// Masker returns the one for the texts that belong to no entry.
func (r *Result) Masker() Masker {
	checked := slices.DeleteFunc(slices.Clone(r.Entries), func(e *Entry) bool {
		return e.Release != nil && e.State == Unchanged
	})
	if len(checked) == 0 && r.change != nil {
		return *r.change
	}
	return NewMasker(checked...)
}

// IsCompared reports whether the entry is reported in a comparison, whose secrets its Masker has.
func (e *Entry) IsCompared() bool { return e.change != nil }

// Redactor returns all that the Masker knows, to mask objects and files.
func (m Masker) Redactor() values.Redactor { return m.secrets() }

// Text returns a message or a name without the known secrets, and without the credentials of URLs.
func (m Masker) Text(text string) string {
	if m.hasSuspect(text) {
		text = m.secrets().Clean(text)
	}
	return finding.WithoutCredentials(text)
}

// Quotation is Text for a text that may quote any value of the files, so it also masks what has the
// form of a credential.
func (m Masker) Quotation(text string) string {
	return finding.WithoutCredentials(m.secrets().Text(text))
}

// For returns the mask for the output about a finding. One about a change quotes the values before and after it.
func (m Masker) For(f Finding) func(string) string {
	if f.Transition {
		return m.Quotation
	}
	return m.Text
}

func (m Masker) hasSuspect(text string) bool {
	return slices.ContainsFunc(m.suspects(), func(r values.Redactor) bool { return r.Clean(text) != text })
}

// needsObjects reports whether masking a value takes the rendered objects.
func needsObjects[T any](m Masker, value T) (needs bool) {
	values.MaskAll(value, func(text string) string {
		needs = needs || m.hasSuspect(text)
		return text
	})
	return needs
}

// KeepForMasking saves the rendered objects that the output about the cluster needs. Only they tell
// a name from a secret.
func (c *Cluster) KeepForMasking() {
	rendered := slices.DeleteFunc(slices.Clone(c.Entries), func(e *Entry) bool {
		return e.Parent == nil && (e.Release == nil || e.Release.Rendered == nil)
	})
	all := needsObjects(NewMasker(rendered...), c.Notes)
	for _, e := range rendered {
		if !all && !needsObjects(NewMasker(e), e.Findings) {
			continue
		}
		for at := e; at != nil; at = at.Parent {
			if at.Release != nil {
				at.Release.keptForMasking = at.Release.objects()
			}
		}
	}
}
