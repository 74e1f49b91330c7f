package report

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// report is all that a writer gets. Its texts are masked, and nothing in it leads back to an entry or a finding.
type report struct {
	// Terminal, Colour and Version are those of the Options.
	Terminal, Colour bool
	Version          string

	results []Line
	summary Summary
	// perResource returns the results with an error once for each resource that it fails.
	perResource func() []Line
	verdicts    func() []verdict
	// source returns the line of a file that a result points at.
	source func(Line) (sourceLine, bool)
}

// verdict is an entry for the formats that list every one.
type verdict struct {
	// at may take another build of its overlay.
	at   func() repo.Position
	kind schema.GroupKind
	// name is that of the resource, and fullName has its kind and cluster too. Both are empty for a
	// document that cannot be read.
	name, fullName string
	state          lint.State
	// failure says why the check did not finish.
	failure           string
	results           []Line
	failed, unchecked bool
}

// masked is the only way from a result to a writer.
func masked(found *lint.Result, options Options) *report {
	m := maskers{}
	files := sync.OnceValue(func() *sources { return newSources(found.Entries) })
	r := &report{
		Terminal:    options.Terminal,
		Colour:      options.Colour,
		Version:     options.Version,
		results:     m.lines(found.Entries, false),
		summary:     m.summarize(found, options),
		perResource: func() []Line { return m.lines(found.Entries, true) },
		verdicts:    func() []verdict { return m.verdicts(found.Entries, options) },
		source:      func(l Line) (sourceLine, bool) { return files().line(l) },
	}
	if whole := options.WithoutBase; whole != nil {
		whole.MaskLike(found)
		r.results = withOld(r.results, m.lines(whole.Entries, false))
	}

	return r
}

func (m maskers) verdicts(entries []*lint.Entry, options Options) []verdict {
	out := make([]verdict, len(entries))
	for i, e := range entries {
		v := verdict{
			kind:      e.Object.GroupVersionKind().GroupKind(),
			state:     e.State,
			results:   m.lines([]*lint.Entry{e}, false),
			failed:    options.fails(e),
			unchecked: slices.ContainsFunc(e.Findings, func(f lint.Finding) bool { return f.Unchecked != "" }),
		}
		v.at = func() repo.Position { return values.MaskAll(e.Document.Position(""), finding.WithoutCredentials) }
		if e.Resource != nil {
			v.name, v.fullName = m.of(e).Text(e.Resource.Name), m.fullName(e)
		}
		if e.Failure != nil {
			v.failure = m.of(e).Quotation(e.Failure.Error())
		}

		out[i] = v
	}

	return out
}
