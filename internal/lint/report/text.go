package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// writeText prints the results, what was not checked, and the counts.
//
//nolint:unparam // Every format has this signature.
func writeText(r *report, w io.Writer) error {
	if r.Terminal {
		writeTerminal(r, w)
	} else {
		WriteLines(w, r.results, r.Colour)
	}

	s := r.summary
	s.Warnings -= countWarnings(r.results) - countWarnings(byCause(r.results))
	for _, gap := range s.NotChecked {
		printf(
			w,
			"not checked: %s\n",
			oneLine(
				strings.TrimSuffix(
					fmt.Sprintf("%s (%d): %s; %s", gap.Cause, len(gap.Names), few(gap.Names), gap.Remedy),
					"; ",
				),
			),
		)
	}

	for _, note := range s.Notes {
		printf(w, "note: %s\n", oneLine(note))
	}

	warnings := "warnings"
	if s.Warnings == 1 {
		warnings = "warning"
	}

	printf(w, "%d passed, %d failed, %d %s, %d skipped", s.Passed, s.Failed, s.Warnings, warnings, s.Skipped)
	labels := []string{"not checked", "unchanged", "existing", "ignored"}
	for i, count := range []int{s.Unchecked, s.Unchanged, s.Existing, s.Ignored} {
		if count > 0 {
			printf(w, ", %d %s", count, labels[i])
		}
	}

	printf(w, "\n")
	return nil
}

// WriteLines prints a line for each result, and one for each chart that was not read. Further lines
// of a chart's message are indented.
func WriteLines(w io.Writer, results []Line, colour bool) {
	for _, f := range withStandInOnce(withoutRepeatedCharts(byCause(results))) {
		severity := f.Severity
		if colour {
			severity = coloured(severity)
		}
		first, rest, _ := strings.Cut(f.text(), "\n")
		printf(w, "%s:%d:%d: %s: %s [%s]\n", oneLine(f.File), f.Line, f.Column, severity, first, f.Code)
		for line := range strings.Lines(rest) {
			line = strings.TrimSpace(line)
			if line != "" {
				printf(w, "    %s\n", line)
			}
		}
	}
}

// withStandInOnce leaves the note about a stand-in chart only on the first result that has it. It works in place.
func withStandInOnce(results []Line) []Line {
	said := false
	for i, f := range results {
		if f.standIn && said {
			f.standIn = false
			results[i] = f.WithExplanation(f.explanation)
		}
		said = said || f.standIn
	}
	return results
}

// withoutRepeatedCharts keeps one result for each chart that was not read, which counts the others.
func withoutRepeatedCharts(results []Line) []Line {
	pending := map[string]int{}
	for _, f := range results {
		if f.Code == finding.ChartPending {
			pending[f.Message]++
		}
	}

	out := make([]Line, 0, len(results))
	for _, f := range results {
		if f.Code == finding.ChartPending {
			more := pending[f.Message] - 1
			if more < 0 {
				continue
			}
			pending[f.Message] = 0
			if more > 0 {
				f = f.withDetail("Count", fmt.Sprintf("and for %d more", more))
			}
		}
		out = append(out, f)
	}

	return out
}

// text returns the message after the resource and the field it is about.
func (f Line) text() string {
	var parts []string
	if f.Resource != nil {
		parts = append(parts, oneLine(f.Resource.String()))
	}
	if f.Field != "" {
		parts = append(parts, oneLine(f.Field))
	}
	return Plain(strings.Join(append(parts, strings.TrimSpace(f.Message)), ": "))
}

// level returns the severity as tools with three of them know it. ObjectSkipped, which most charts
// cause, is not worth a warning beside each merge request.
func (f Line) level(lowest string) string {
	if f.Code == finding.ObjectSkipped {
		return lowest
	}
	return f.Severity
}

// coloured returns an error in red and a warning in yellow, both bold.
func coloured(severity string) string {
	code := 31
	if severity == finding.Warning.String() {
		code = 33
	}
	return fmt.Sprintf("\x1b[1;%dm%s\x1b[0m", code, severity)
}
