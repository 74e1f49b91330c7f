package report

import (
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// report is the input of every output format. Its texts are masked, and none of its fields leads back to the
// unmasked result, so a writer cannot print a secret by accident.
// Data that only some formats need is computed on demand by the function fields.
type report struct {
	// Terminal selects the multi-line text layout with source lines.
	Terminal bool
	// Width is the column at which that layout wraps. Zero selects finding.Width.
	Width int
	// Colour allows ANSI colours.
	Colour bool
	// Version is the version of the program.
	Version string

	results []Line
	summary Summary
	// resultsPerResource is like results, but repeats an error for each resource that has it.
	resultsPerResource func() []Line
	// verdicts returns the outcome for each entry.
	verdicts func() []verdict
	// findSourceLine returns the line of a file that a result points at, if it can be shown.
	findSourceLine func(Line) (sourceLine, bool)
}

// verdict is the outcome for one entry, which is a release or a document in one cluster.
// Formats such as JUnit use it to list the entries that passed as well.
type verdict struct {
	// at returns the document's position. It is a function because it may need another Kustomize build.
	at   func() repo.Position
	kind schema.GroupKind
	// name is the resource's name. It is empty for an unreadable document.
	name string
	// fullName is like name, but includes the kind and the cluster.
	fullName string
	state    lint.State
	// failure is the error that kept a check from finishing, if any.
	failure string
	results []Line
	// failed is true if the entry's findings fail the run.
	failed bool
	// unchecked is true if a part of the entry could not be checked.
	unchecked bool
}

// newMaskedReport prepares the result of a run for the writers. It is their only access to that result.
func newMaskedReport(result *lint.Result, options Options) *report {
	maskers := maskerCache{}
	sources := sync.OnceValue(func() *sourceIndex { return newSourceIndex(result.Entries) })

	masked := &report{
		Terminal:           options.Terminal,
		Width:              options.Width,
		Colour:             options.Colour,
		Version:            options.Version,
		results:            maskers.lines(result.Entries, mergeAcrossResources),
		summary:            maskers.summarize(result, options),
		resultsPerResource: func() []Line { return maskers.lines(result.Entries, keepErrorsPerResource) },
		verdicts:           func() []verdict { return maskers.verdicts(result.Entries, options) },
		findSourceLine:     func(line Line) (sourceLine, bool) { return sources().find(line, options.Width) },
	}

	// Some formats also need the findings that existed before the change.
	if fullResult := options.WithoutBase; fullResult != nil {
		fullResult.MaskLike(result)
		revisionLines := maskers.lines(fullResult.Entries, mergeAcrossResources)
		masked.results = appendMissingLines(revisionLines, masked.results)
	}

	return masked
}

// maskerCache creates the secret masker of each entry once. Its methods convert entries to masked output.
type maskerCache map[*lint.Entry]lint.Masker

func (m maskerCache) forEntry(entry *lint.Entry) lint.Masker {
	masker, cached := m[entry]
	if !cached {
		masker = lint.NewMasker(entry)
		m[entry] = masker
	}
	return masker
}

func (m maskerCache) verdicts(entries []*lint.Entry, options Options) []verdict {
	verdicts := make([]verdict, len(entries))
	for i, entry := range entries {
		verdicts[i] = m.newVerdict(entry, options)
	}
	return verdicts
}

func (m maskerCache) newVerdict(entry *lint.Entry, options Options) verdict {
	outcome := verdict{
		at: func() repo.Position {
			return values.MaskAll(entry.Document.Position(""), finding.WithoutCredentials)
		},
		kind:      entry.Object.GroupVersionKind().GroupKind(),
		state:     entry.State,
		results:   m.lines([]*lint.Entry{entry}, mergeAcrossResources),
		failed:    options.countsAsFailed(entry),
		unchecked: hasUncheckedPart(entry),
	}

	if entry.Resource != nil {
		outcome.name = m.forEntry(entry).Text(entry.Resource.Name)
		outcome.fullName = m.nameWithCluster(entry)
	}
	if entry.Failure != nil {
		outcome.failure = m.forEntry(entry).Quotation(entry.Failure.Error())
	}

	return outcome
}

// displayName names an entry by its generated Application, its resource, or else its file and line.
func (m maskerCache) displayName(entry *lint.Entry) string {
	switch {
	case entry.Application() != "":
		return "Application " + m.forEntry(entry).Text(entry.Application())
	case entry.Resource != nil:
		return values.MaskAll(entry.DisplayResource(), m.forEntry(entry).Text).String()
	default:
		return finding.WithoutCredentials(entry.Document.FileLine())
	}
}

// nameWithCluster is like displayName, but adds the cluster if it has a meaningful name.
func (m maskerCache) nameWithCluster(entry *lint.Entry) string {
	if entry.Cluster == "" || entry.Cluster == "." {
		return m.displayName(entry)
	}
	return m.displayName(entry) + " of " + entry.Cluster
}
