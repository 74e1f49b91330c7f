package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Summary counts entries, and distinct warnings. Fields may be added, never changed.
type Summary struct {
	Passed   int `json:"passed"`
	Failed   int `json:"failed"`
	Warnings int `json:"warnings"`
	Skipped  int `json:"skipped"`
	// Unchecked counts the entries that were not checked completely, and NotChecked names them by cause.
	Unchecked  int      `json:"unchecked,omitempty"`
	NotChecked []Gap    `json:"notChecked,omitempty"`
	Unchanged  int      `json:"unchanged,omitempty"`
	Existing   int      `json:"existing,omitempty"`
	Ignored    int      `json:"ignored,omitempty"`
	Notes      []string `json:"notes,omitempty"`
	// Paths are those that differ from the base revision, if there is one.
	Paths *lint.ChangedPaths `json:"changedPaths,omitempty" mask:"-"`
	// Hidden counts the findings that are not reported, by reason, once for each release and cluster that has them.
	Hidden map[lint.HideReason]int `json:"hidden,omitempty"`
	// Rendered counts the Flux, Argo CD and Kustomize releases that were rendered, and NotRendered
	// the others that have their chart.
	Rendered    int `json:"rendered,omitempty"`
	NotRendered int `json:"notRendered,omitempty"`
	// Incomplete says that a check failed.
	Incomplete bool `json:"-"`
	// GapNotes are those of the Notes that say what a gap hid, for the formats that have no summary.
	GapNotes []string `json:"-"`
}

// Gap is what was not checked for one cause.
type Gap struct {
	Cause  finding.Cause `json:"cause"`
	Remedy string        `json:"remedy,omitempty"`
	Names  []string      `json:"names"`
}

// Summarize counts a result.
func Summarize(found *lint.Result, options Options) Summary {
	return maskers{}.summarize(found, options)
}

func (m maskers) summarize(found *lint.Result, options Options) Summary {
	s := Summary{
		Existing: found.Existing,
		Ignored:  found.Ignored,
		Notes:    found.Notes,
		GapNotes: found.GapNotes,
		Paths:    found.Paths,
	}
	for _, line := range found.Paths.Lines() {
		s.Notes = append(slices.Clip(s.Notes), strings.ToLower(line.Label)+line.Names())
	}

	s = values.MaskAll(s, found.Masker().Text)
	for _, e := range found.Entries {
		s.addHidden(e)
		s.Incomplete = s.Incomplete || e.Failure != nil
		if e.RenderStatus() == lint.Rendered {
			s.Rendered++
		} else if e.RenderStatus() == lint.Unrendered && e.Release.Tools.Schemas != nil { // Only a release with a chart gets that far.
			s.NotRendered++
		}

		switch unchecked := s.addGaps(e, m); {
		case options.fails(e):
			s.Failed++
		case unchecked:
		case e.State == lint.Unchanged:
			s.Unchanged++
		case e.State == lint.Skipped:
			s.Skipped++
		default:
			s.Passed++
		}
	}

	for _, g := range fold(found.Entries, false) {
		if g.Severity == finding.Warning {
			s.Warnings++
		}
	}

	slices.SortStableFunc(s.NotChecked, func(a, b Gap) int { return len(b.Names) - len(a.Names) })
	return s
}

func (s *Summary) addHidden(e *lint.Entry) {
	for _, why := range e.Hidden {
		if s.Hidden == nil {
			s.Hidden = map[lint.HideReason]int{}
		}
		s.Hidden[why]++
	}
}

func countWarnings(results []Line) (count int) {
	for _, line := range results {
		if line.Severity == finding.Warning.String() {
			count++
		}
	}
	return count
}

// addGaps reports whether a part of an entry was not checked, and counts it.
func (s *Summary) addGaps(e *lint.Entry, m maskers) bool {
	var counted []int
	unchecked := false
	for _, f := range e.Findings {
		if f.Unchecked == "" {
			continue
		}

		unchecked = true
		remedy := cmp.Or(m.of(e).Text(f.GapRemedy()), "see: portcullis explain "+string(f.Code))
		i := slices.IndexFunc(s.NotChecked, func(g Gap) bool { return g.Cause == f.Unchecked && g.Remedy == remedy })
		if i < 0 {
			i, s.NotChecked = len(s.NotChecked), append(s.NotChecked, Gap{Cause: f.Unchecked, Remedy: remedy})
		}

		what := m.fullName(e)
		known := slices.Contains(counted, i)
		if f.IsAboutUnknownRootValues() { // The chart counts once, with all that it renders.
			what = m.fullName(e.Root())
			known = slices.Contains(s.NotChecked[i].Names, what)
		}
		if !known {
			counted, s.NotChecked[i].Names = append(counted, i), append(s.NotChecked[i].Names, what)
		}
	}

	s.Unchecked += min(len(counted), 1)
	return unchecked
}

// warningFails is false for ObjectSkipped, which most charts cause whatever their values are, and
// for IgnoreUnused, which any release causes that narrows a warning.
func warningFails(code finding.Code) bool {
	return code != finding.ObjectSkipped && code != finding.IgnoreUnused
}

func (o Options) fails(e *lint.Entry) bool {
	return e.HasError() ||
		(o.FailOnWarning && e.State != lint.Skipped && slices.ContainsFunc(e.Findings, func(f lint.Finding) bool {
			return warningFails(f.Code) && f.Unchecked == ""
		}))
}

// name names the release of an entry, or else its resource or file.
func (m maskers) name(e *lint.Entry) string {
	switch {
	case e.Application() != "":
		return "Application " + m.of(e).Text(e.Application())
	case e.Resource != nil:
		return values.MaskAll(e.DisplayResource(), m.of(e).Text).String()
	}
	return finding.WithoutCredentials(e.Document.FileLine())
}

func (m maskers) fullName(e *lint.Entry) string {
	if e.Cluster == "" || e.Cluster == "." {
		return m.name(e)
	}
	return m.name(e) + " of " + e.Cluster
}
