package report

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Summary holds the totals of a run. Most fields count entries; an entry is one release or document in one cluster.
// Its JSON is a public interface: fields may be added, but never changed.
type Summary struct {
	Passed int `json:"passed"`
	Failed int `json:"failed"`
	// Warnings counts distinct warnings, however many entries share them.
	Warnings int `json:"warnings"`
	Skipped  int `json:"skipped"`
	// Unchecked counts the entries that could not be checked completely.
	Unchecked int `json:"unchecked,omitempty"`
	// NotChecked names these entries by cause, with the most frequent cause first.
	NotChecked []Gap `json:"notChecked,omitempty"`
	// Unchanged counts the entries that are the same in the base revision.
	Unchanged int `json:"unchanged,omitempty"`
	// Existing counts the findings that are hidden because the base revision has them too.
	Existing int `json:"existing,omitempty"`
	// Ignored counts the findings that the user has ignored or turned off.
	Ignored int `json:"ignored,omitempty"`
	// Notes are remarks about the run as a whole.
	Notes []string `json:"notes,omitempty"`
	// Paths describes the files that differ from the base revision, if there is one.
	Paths *lint.ChangedPaths `json:"changedPaths,omitempty" mask:"-"`
	// Hidden counts the unreported findings by reason, once for each release and cluster that has them.
	Hidden map[lint.HideReason]int `json:"hidden,omitempty"`
	// Rendered counts the Flux, Argo CD and Kustomize releases that were rendered.
	Rendered int `json:"rendered,omitempty"`
	// NotRendered counts the releases that were not rendered although their chart was available.
	NotRendered int `json:"notRendered,omitempty"`
	// Incomplete is true if a check could not finish.
	Incomplete bool `json:"-"`
	// GapNotes repeats the Notes about findings that missing input may hide, for the formats that print no summary.
	GapNotes []string `json:"-"`
}

// Gap lists the entries that were not checked completely for the same cause, such as an unavailable chart.
type Gap struct {
	Cause  finding.Cause `json:"cause"`
	Remedy string        `json:"remedy,omitempty"`
	Names  []string      `json:"names"`
}

// Summarize returns the totals of a result, with secrets masked in all names and notes.
func Summarize(result *lint.Result, options Options) Summary {
	return maskerCache{}.summarize(result, options)
}

func (m maskerCache) summarize(result *lint.Result, options Options) Summary {
	summary := Summary{
		Existing: result.Existing,
		Ignored:  result.Ignored,
		Notes:    slices.Clip(result.Notes), // Appending must not write into the result's array.
		GapNotes: result.GapNotes,
		Paths:    result.Paths,
	}
	for _, line := range result.Paths.Lines() {
		summary.Notes = append(summary.Notes, strings.ToLower(line.Label)+line.Names())
	}
	summary = values.MaskAll(summary, result.Masker().Text)

	for _, entry := range result.Entries {
		summary.countHidden(entry)
		summary.countRender(entry)
		summary.addGaps(entry, m)
		summary.countOutcome(entry, options)
	}

	for _, group := range groupFindings(result.Entries, mergeAcrossResources) {
		if group.Severity == finding.Warning {
			summary.Warnings++
		}
	}

	slices.SortStableFunc(summary.NotChecked, func(a, b Gap) int { return len(b.Names) - len(a.Names) })
	return summary
}

func (s *Summary) countHidden(entry *lint.Entry) {
	for _, reason := range entry.Hidden {
		if s.Hidden == nil {
			s.Hidden = map[lint.HideReason]int{}
		}
		s.Hidden[reason]++
	}
}

func (s *Summary) countRender(entry *lint.Entry) {
	status := entry.RenderStatus()
	if status == lint.Rendered {
		s.Rendered++
	}

	// A release gets its schemas only after its chart was found.
	if status == lint.Unrendered && entry.Release.Tools.Schemas != nil {
		s.NotRendered++
	}
}

func (s *Summary) countOutcome(entry *lint.Entry, options Options) {
	if entry.Failure != nil {
		s.Incomplete = true
	}

	switch {
	case options.countsAsFailed(entry):
		s.Failed++
	case hasUncheckedPart(entry):
		// The entry has not passed, and addGaps accounts for it.
	case entry.State == lint.Unchanged:
		s.Unchanged++
	case entry.State == lint.Skipped:
		s.Skipped++
	default:
		s.Passed++
	}
}

// addGaps lists an entry once under each cause that left a part of it unchecked, and counts it as unchecked.
func (s *Summary) addGaps(entry *lint.Entry, maskers maskerCache) {
	listedInGap := map[int]bool{}
	for _, f := range entry.Findings {
		if f.Unchecked == "" {
			continue
		}

		remedy := maskers.forEntry(entry).Text(f.GapRemedy())
		if remedy == "" {
			remedy = "see: portcullis explain " + string(f.Code)
		}
		index := s.findOrAddGap(f.Unchecked, remedy)
		gap := &s.NotChecked[index]

		name := maskers.nameWithCluster(entry)
		isListed := listedInGap[index]
		if f.IsAboutUnknownRootValues() {
			// A chart whose deployed values are unknown counts once, however many entries it renders.
			name = maskers.nameWithCluster(entry.Root())
			isListed = slices.Contains(gap.Names, name)
		}

		if !isListed {
			gap.Names = append(gap.Names, name)
			listedInGap[index] = true
		}
	}

	if len(listedInGap) > 0 {
		s.Unchecked++
	}
}

// findOrAddGap returns the index in NotChecked of the gap with the given cause and remedy.
func (s *Summary) findOrAddGap(cause finding.Cause, remedy string) int {
	for i, gap := range s.NotChecked {
		if gap.Cause == cause && gap.Remedy == remedy {
			return i
		}
	}

	s.NotChecked = append(s.NotChecked, Gap{Cause: cause, Remedy: remedy})
	return len(s.NotChecked) - 1
}

func hasUncheckedPart(entry *lint.Entry) bool {
	return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool { return f.Unchecked != "" })
}

// countsAsFailed reports whether an entry has an error or, with FailOnWarning, a warning that fails it.
// A warning that only reports a skipped check does not fail the entry.
func (o Options) countsAsFailed(entry *lint.Entry) bool {
	if entry.HasError() {
		return true
	}
	if !o.FailOnWarning || entry.State == lint.Skipped {
		return false
	}

	return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool {
		return canFailAsWarning(f.Code) && f.Unchecked == ""
	})
}

// canFailAsWarning reports whether FailOnWarning applies to a code. Most charts cause ObjectSkipped whatever their
// values are, and IgnoreUnused appears whenever a new version of Portcullis narrows a warning, so both are exempt.
func canFailAsWarning(code finding.Code) bool {
	return code != finding.ObjectSkipped && code != finding.IgnoreUnused
}
