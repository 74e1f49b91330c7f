// Package report prints the findings of a run as text, JSON or a format for a CI system, with secrets masked.
// It counts the results first, and merges repeated findings only for printing.
package report

import (
	"fmt"
	"io"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Options control how a result is counted and printed.
type Options struct {
	// FailOnWarning counts an entry with a warning as failed.
	FailOnWarning bool
	// Terminal selects the text layout for people, which quotes the source line of each finding.
	Terminal bool
	// Width is the column at which that layout wraps. Zero selects finding.Width.
	Width int
	// Colour allows ANSI colours in the text format.
	Colour bool
	// Version is the version of the program.
	Version string
	// WithoutBase is the result of the same run without a base revision, so it includes the findings that existed
	// before the change. It is used only if NeedsOldFindings is true for the format.
	WithoutBase *lint.Result
}

// Formats returns the names of the formats that Write supports.
func Formats() []string {
	return []string{"text", "json", "sarif", "junit", "codequality", "github", "status"}
}

// NeedsOldFindings reports whether a format must include the findings that existed before a change.
// GitLab compares Code Quality reports itself, and would show an omitted finding as resolved.
func NeedsOldFindings(format string) bool {
	return format == "codequality"
}

// Write prints a result in one of the Formats, and returns its summary.
func Write(w io.Writer, format string, result *lint.Result, options Options) (Summary, error) {
	writers := map[string]func(*report, io.Writer) error{
		"text":        writeText,
		"json":        writeJSONReport,
		"sarif":       writeSARIF,
		"junit":       writeJUnit,
		"codequality": writeCodeQuality,
		"github":      writeGitHub,
		"status":      writeStatus,
	}
	write, known := writers[format]
	if !known {
		return Summary{}, fmt.Errorf("unknown output format %q", format)
	}

	if !NeedsOldFindings(format) {
		options.WithoutBase = nil
	}

	masked := newMaskedReport(result, options)
	return masked.summary, write(masked, w)
}

// writeJSONReport prints the findings and the summary. It repeats an error for each resource that has it,
// so that a script can find all failed resources.
func writeJSONReport(r *report, w io.Writer) error {
	type output struct {
		Results []Line  `json:"results"`
		Summary Summary `json:"summary"`
	}
	return WriteJSON(w, output{Results: markRepeats(r.resultsPerResource()), Summary: r.summary})
}

// appendMissingLines appends each candidate whose position, code and field do not occur in lines.
func appendMissingLines(lines, candidates []Line) []Line {
	type lineKey struct {
		file   string
		line   int
		column int
		code   finding.Code
		field  string
	}
	keyOf := func(l Line) lineKey {
		return lineKey{file: l.File, line: l.Line, column: l.Column, code: l.Code, field: l.Field}
	}

	present := map[lineKey]bool{}
	for _, line := range lines {
		present[keyOf(line)] = true
	}

	for _, candidate := range candidates {
		if !present[keyOf(candidate)] {
			lines = append(lines, candidate)
		}
	}

	return lines
}

// printf writes formatted text and ignores errors. Standard output is buffered and checked when it is flushed,
// and a failure of standard error cannot be reported anywhere.
func printf(w io.Writer, format string, args ...any) {
	_, _ = fmt.Fprintf(w, format, args...)
}
