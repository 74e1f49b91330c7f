// Package report prints the result of a run. It counts first, and folds repeated findings only for printing.
package report

import (
	"fmt"
	"io"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Options say how a result is counted and printed.
type Options struct {
	// FailOnWarning counts an entry with a warning as failed.
	FailOnWarning bool
	// Terminal says that a person reads the text, which then shows source lines. Colour says that it may have colours.
	Terminal, Colour bool
	// Version is that of the program.
	Version string
	// WithoutBase is the result of the same run without a base revision, for the formats for which
	// NeedsOldFindings holds.
	WithoutBase *lint.Result
}

// Formats returns the formats of Write.
func Formats() []string {
	return []string{"text", "json", "sarif", "junit", "codequality", "github", "status"}
}

// NeedsOldFindings reports whether the reader of a format compares reports itself, and takes what
// is left out for resolved.
func NeedsOldFindings(format string) bool { return format == "codequality" }

// Write prints a result in one of the Formats, and returns its summary.
func Write(w io.Writer, format string, found *lint.Result, options Options) (Summary, error) {
	write, ok := map[string]func(*report, io.Writer) error{
		"text":        writeText,
		"json":        writeResults,
		"sarif":       writeSARIF,
		"junit":       writeJUnit,
		"codequality": writeCodeQuality,
		"github":      writeGitHub,
		"status":      writeStatus,
	}[format]
	if !ok {
		return Summary{}, fmt.Errorf("unknown output format %q", format)
	}
	if !NeedsOldFindings(format) {
		options.WithoutBase = nil
	}

	r := masked(found, options)
	return r.summary, write(r, w)
}

// withOld returns all findings of a revision, followed by those that only the comparison with its base has.
func withOld(ofChange, all []Line) []Line {
	type key struct {
		file         string
		line, column int
		code         finding.Code
		field        string
	}
	known := map[key]bool{}
	for _, l := range all {
		known[key{l.File, l.Line, l.Column, l.Code, l.Field}] = true
	}

	for _, l := range ofChange {
		if !known[key{l.File, l.Line, l.Column, l.Code, l.Field}] {
			all = append(all, l)
		}
	}

	return all
}

// causes are the results that a resource fails by: its errors, or the warnings if they count as failures.
func (v verdict) causes() []Line {
	var errors, warnings []Line
	for _, f := range v.results {
		if f.Severity == finding.Error.String() {
			errors = append(errors, f)
		} else if warningFails(f.Code) {
			warnings = append(warnings, f)
		}
	}
	if len(errors) > 0 {
		return errors
	}
	return warnings
}

// writeResults lists an error once for each resource that it fails, so that a script finds them all.
func writeResults(r *report, w io.Writer) error {
	return WriteJSON(w, struct {
		Results []Line  `json:"results"`
		Summary Summary `json:"summary"`
	}{withRepeats(r.perResource()), r.summary})
}

// printf ignores errors: standard output is buffered and checked when it is flushed, and a lost standard error has
// nowhere to be reported.
func printf(w io.Writer, format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }
