package lint

import (
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Masker removes secrets from text just before it is printed. Findings, names and notes stay unmasked until then.
//
// Telling a secret from the name of an object takes a search of all rendered objects, which is expensive.
// A Masker therefore runs a cheap test first, and makes that search only for the few texts that match.
type Masker struct {
	// prefilters returns the redactors of the cheap test. They may mistake a name for a secret.
	prefilters func() []values.Redactor
	// redactor returns the exact redactor, which is built on first use.
	redactor func() values.Redactor
}

// NewMasker returns a Masker for the output about the given entries, which must belong to one Result.
func NewMasker(entries ...*Entry) Masker {
	if len(entries) == 0 || entries[0].changeMasker == nil {
		return *newMasker(entries, entries)
	}

	// In a comparison, the output can also quote the secrets of the other revisions.
	change := entries[0].changeMasker
	return Masker{
		prefilters: sync.OnceValue(func() []values.Redactor {
			shared := slices.Clip(change.prefilters()) // Other maskers append to the same slice.
			return append(shared, valuesRedactor(entries))
		}),
		redactor: sync.OnceValue(func() values.Redactor {
			return change.redactor().With(SecretValues(entries...))
		}),
	}
}

// ChangeMasker returns a Masker for a comparison. It takes the entries of all revisions, so that it also masks
// the secrets that the change removes.
func ChangeMasker(entries []*Entry) *Masker {
	changed := slices.DeleteFunc(slices.Clone(entries), func(entry *Entry) bool { return entry.State == Unchanged })
	return newMasker(entries, changed)
}

// newMasker returns a Masker for the credentials of all entries. For the reported entries, which the output
// is about, it also masks every chart value that comes from a Secret.
func newMasker(entries, reported []*Entry) *Masker {
	return &Masker{
		prefilters: sync.OnceValue(func() []values.Redactor {
			return append(snapshotRedactors(entries), valuesRedactor(reported))
		}),
		redactor: sync.OnceValue(func() values.Redactor {
			return Secrets(entries...).With(SecretValues(reported...))
		}),
	}
}

// snapshotRedactors returns one redactor for each revision of the repository that the entries come from.
func snapshotRedactors(entries []*Entry) []values.Redactor {
	var seen []*repo.Snapshot
	var redactors []values.Redactor
	for _, entry := range entries {
		if !slices.Contains(seen, entry.snapshot) {
			seen = append(seen, entry.snapshot)
			redactors = append(redactors, entry.Secrets())
		}
	}

	return redactors
}

// Text masks the known secrets and the credentials of URLs in a message or a name.
func (m Masker) Text(text string) string {
	if m.mayContainSecret(text) {
		text = m.redactor().Clean(text)
	}

	return finding.WithoutCredentials(text)
}

// Quotation is like Text, but also masks anything that looks like a credential.
// Use it for text that may quote arbitrary values of the files.
func (m Masker) Quotation(text string) string {
	return finding.WithoutCredentials(m.redactor().Text(text))
}

// For returns the function that masks the output about a finding.
func (m Masker) For(f Finding) func(string) string {
	// A finding about a change quotes the old and the new value.
	if f.Transition {
		return m.Quotation
	}

	return m.Text
}

// Redactor returns the exact redactor, for masking whole objects and files.
func (m Masker) Redactor() values.Redactor { return m.redactor() }

func (m Masker) mayContainSecret(text string) bool {
	return slices.ContainsFunc(m.prefilters(), func(prefilter values.Redactor) bool {
		return prefilter.Clean(text) != text
	})
}

// MaskWith makes the maskers of the result and its entries also mask the secrets of a comparison.
func (r *Result) MaskWith(change *Masker) {
	r.changeMasker = change
	for _, entry := range r.Entries {
		entry.changeMasker = change
	}
}

// MaskLike calls MaskWith for the comparison that another result comes from.
func (r *Result) MaskLike(other *Result) { r.MaskWith(other.changeMasker) }

// Masker returns a Masker for text that belongs to no single entry, such as the notes of the summary.
func (r *Result) Masker() Masker {
	checked := slices.DeleteFunc(slices.Clone(r.Entries), func(entry *Entry) bool {
		return entry.Release != nil && entry.State == Unchanged
	})
	if len(checked) == 0 && r.changeMasker != nil {
		return *r.changeMasker
	}

	return NewMasker(checked...)
}

// IsCompared reports whether the entry is reported in a comparison, so that its Masker covers all revisions.
func (e *Entry) IsCompared() bool { return e.changeMasker != nil }

// KeepForMasking saves the rendered objects that will be needed to mask the findings and notes of the cluster.
// Call it before the renders are dropped to free memory.
func (c *Cluster) KeepForMasking() {
	var fromCharts []*Entry
	for _, entry := range c.Entries {
		if entry.Parent != nil || entry.hasRenderedRelease() {
			fromCharts = append(fromCharts, entry)
		}
	}

	// A note can quote any release of the cluster.
	keepAll := needsRenderedObjects(NewMasker(fromCharts...), c.Notes)
	for _, entry := range fromCharts {
		if !keepAll && !needsRenderedObjects(NewMasker(entry), entry.Findings) {
			continue
		}

		for current := entry; current != nil; current = current.Parent {
			if release := current.Release; release != nil {
				release.keptForMasking = release.objectsForMasking()
			}
		}
	}
}

// needsRenderedObjects reports whether any string in the output matches the cheap test of a masker.
func needsRenderedObjects[T any](masker Masker, output T) bool {
	// MaskAll only serves to visit the strings that would be masked.
	matched := false
	values.MaskAll(output, func(text string) string {
		matched = matched || masker.mayContainSecret(text)
		return text
	})

	return matched
}
