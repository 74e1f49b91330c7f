package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// writeText prints the default format: the findings, the resources that were not checked, the notes and the totals.
func writeText(r *report, w io.Writer) error {
	if r.Terminal {
		writeTerminal(r, w)
	} else {
		WriteLines(w, r.results, r.Colour)
	}

	summary := r.summary
	for _, gap := range summary.NotChecked {
		description := fmt.Sprintf("%s (%d): %s; %s", gap.Cause, len(gap.Names), shortList(gap.Names), gap.Remedy)
		printf(w, "not checked: %s\n", oneLine(strings.TrimSuffix(description, "; ")))
	}
	for _, note := range summary.Notes {
		printf(w, "note: %s\n", oneLine(note))
	}

	// Warnings that were merged because they have the same cause count once.
	mergedWarnings := countWarnings(r.results) - countWarnings(byCause(r.results))
	summary.Warnings -= mergedWarnings
	writeTotals(w, summary)

	if r.Terminal {
		r.writeExplainHint(w)
	}
	return nil
}

// writeTotals prints a line such as "3 passed, 0 failed, 1 warning, 0 skipped, 2 ignored".
func writeTotals(w io.Writer, summary Summary) {
	warningNoun := "warnings"
	if summary.Warnings == 1 {
		warningNoun = "warning"
	}
	printf(w, "%d passed, %d failed, %d %s, %d skipped",
		summary.Passed, summary.Failed, summary.Warnings, warningNoun, summary.Skipped)

	writeUnlessZero := func(count int, label string) {
		if count > 0 {
			printf(w, ", %d %s", count, label)
		}
	}
	writeUnlessZero(summary.Unchecked, "not checked")
	writeUnlessZero(summary.Unchanged, "unchanged")
	writeUnlessZero(summary.Existing, "existing")
	writeUnlessZero(summary.Ignored, "ignored")
	printf(w, "\n")
}

func countWarnings(results []Line) int {
	count := 0
	for _, result := range results {
		if result.Severity == finding.Warning.String() {
			count++
		}
	}
	return count
}

// WriteLines prints each finding as "FILE:LINE:COLUMN: SEVERITY: MESSAGE [CODE]", after merging repeated findings.
// If a message has several lines, as a chart's error may, the further lines are indented below the first.
func WriteLines(w io.Writer, results []Line, colour bool) {
	results = withoutRepeatedCharts(byCause(results))
	removeRepeatedStandInNotes(results)

	for _, result := range results {
		severity := result.Severity
		if colour {
			severity = applyStyle(severityStyle(severity), severity)
		}

		firstLine, furtherLines, _ := strings.Cut(result.text(), "\n")
		printf(w, "%s:%d:%d: %s: %s [%s]\n",
			oneLine(result.File), result.Line, result.Column, severity, firstLine, result.Code)

		for line := range strings.Lines(furtherLines) {
			line = strings.TrimSpace(line)
			if line != "" {
				printf(w, "    %s\n", line)
			}
		}
	}
}

// removeRepeatedStandInNotes keeps only the first note which says that a chart imitates the published chart.
func removeRepeatedStandInNotes(results []Line) {
	noteSeen := false
	for i, result := range results {
		if !result.standIn {
			continue
		}

		if noteSeen {
			result.standIn = false
			results[i] = result.WithExplanation(result.explanation) // This rebuilds the message without the note.
		}
		noteSeen = true
	}
}

// withoutRepeatedCharts keeps the first finding about each unavailable chart, and adds the number of its repeats.
func withoutRepeatedCharts(results []Line) []Line {
	countByMessage := map[string]int{}
	for _, result := range results {
		if result.Code == finding.ChartPending {
			countByMessage[result.Message]++
		}
	}

	kept := make([]Line, 0, len(results))
	seen := map[string]bool{}
	for _, result := range results {
		if result.Code != finding.ChartPending {
			kept = append(kept, result)
			continue
		}
		if seen[result.Message] {
			continue
		}
		seen[result.Message] = true

		if repeats := countByMessage[result.Message] - 1; repeats > 0 {
			result = result.withDetail("Count", fmt.Sprintf("and for %d more", repeats))
		}
		kept = append(kept, result)
	}

	return kept
}

// text returns "RESOURCE: FIELD: MESSAGE", without the resource or the field if the finding has none.
func (l Line) text() string {
	var parts []string
	if l.Resource != nil {
		parts = append(parts, oneLine(l.Resource.String()))
	}
	if l.Field != "" {
		parts = append(parts, oneLine(l.Field))
	}
	parts = append(parts, strings.TrimSpace(l.Message))

	return Plain(strings.Join(parts, ": "))
}

// level returns the severity for a format that has a level below warning, such as GitHub's "notice".
// ObjectSkipped gets that level: most charts cause it, so it does not deserve a warning on every merge request.
func (l Line) level(lowestLevel string) string {
	if l.Code == finding.ObjectSkipped {
		return lowestLevel
	}
	return l.Severity
}
