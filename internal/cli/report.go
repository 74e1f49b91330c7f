package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// format is a value of --output.
type format struct {
	name  string
	write func(r *report, w io.Writer) error
}

// formats are the formats of validate. The other commands print text and JSON.
func formats() []format {
	return []format{
		{outputText, writeText},
		{outputJSON, writeResults},
		{"sarif", writeSARIF},
		{"junit", writeJUnit},
		{"codequality", writeCodeQuality},
		{"github", writeGitHub},
		{"status", writeStatus},
	}
}

func formatNames() []string {
	names := make([]string, len(formats()))
	for i, f := range formats() {
		names[i] = f.name
	}
	return names
}

// report collects the results of a run.
type report struct {
	// failOnWarning counts a resource with a warning as failed.
	failOnWarning bool
	// allowUnchecked lets a run pass that could not check everything.
	allowUnchecked bool
	// colour says that the text is for a terminal.
	colour bool
	// version is that of the program.
	version   string
	results   []result
	resources []verdict
	summary   summary
	// incomplete says that a resource could not be checked.
	incomplete bool
	// said are the results that are printed once, however often they are found.
	said map[result]bool
}

// codeCheckFailed is the code of a resource that could not be checked. Only this command has it, since it checks several.
const codeCheckFailed finding.Code = "CheckFailed"

// result is one fault as --output json prints it. Fields may be added, never changed.
type result struct {
	File     string       `json:"file"`
	Line     int          `json:"line"`
	Column   int          `json:"column"`
	Resource *resource    `json:"resource,omitempty"`
	Severity string       `json:"severity"`
	Field    string       `json:"field,omitempty"`
	Message  string       `json:"message"`
	Code     finding.Code `json:"code"`
}

// verdict is what was found in one resource.
type verdict struct {
	document
	results []result
	failed  bool
	skipped bool
	// failure says why the resource could not be checked.
	failure error
}

// causes are the results that a resource fails by: its errors, or the warnings if they count as failures.
func (v verdict) causes() []result {
	var errors, warnings []result
	for _, f := range v.results {
		if f.Severity == finding.Error.String() {
			errors = append(errors, f)
		} else if f.Code != finding.ObjectSkipped {
			warnings = append(warnings, f)
		}
	}
	if len(errors) > 0 {
		return errors
	}
	return warnings
}

// summary counts resources and warnings.
type summary struct {
	Passed   int `json:"passed"`
	Failed   int `json:"failed"`
	Warnings int `json:"warnings"`
	Skipped  int `json:"skipped"`
	// Unchecked counts the resources whose chart could not be read.
	Unchecked int `json:"unchecked,omitempty"`
}

// add records what the check of a document found, and returns whether it passed. One that is skipped fails only by a fault of a
// ConfigMap or Secret with chart values.
func (r *report) add(d document, c checked) (passed bool) {
	if c.failure != nil {
		r.incomplete = true
		c.faults = append(c.faults, located{d.position(""), finding.Fault{Code: codeCheckFailed, Message: c.failure.Error()}})
	}
	before := len(r.results)
	errors, warnings := r.record(d, c.faults)
	failed := errors > 0 || (r.failOnWarning && warnings > 0 && !c.skipped)
	if d.built != nil && len(c.faults) > 0 && len(r.results) == before {
		return !failed // The same file was reported for another cluster.
	}
	unchecked := slices.ContainsFunc(c.faults, func(f located) bool { return isUnchecked(f.fault.Code) })
	if unchecked {
		r.summary.Unchecked++
	}
	switch {
	case failed:
		r.summary.Failed++
	case unchecked:
	case c.skipped:
		r.summary.Skipped++
	default:
		r.summary.Passed++
	}
	r.resources = append(r.resources, verdict{d, sorted(r.results[before:]), failed, c.skipped && !failed, c.failure})
	return !failed
}

// isUnchecked reports whether a code says that something was not checked.
func isUnchecked(code finding.Code) bool { return code == finding.ChartPending || code == codeNotBuilt }

// record adds the faults of a document. ObjectSkipped does not count as a warning here: most charts cause it whatever their
// values are.
func (r *report) record(d document, found []located) (errors, warnings int) {
	for _, f := range found {
		switch {
		case f.fault.Severity == finding.Error:
			errors++
		case f.fault.Code != finding.ObjectSkipped && !isUnchecked(f.fault.Code):
			warnings++
		}
		found := result{
			File: f.at.file, Line: f.at.line, Column: f.at.column,
			Severity: f.fault.Severity.String(), Field: f.fault.Field, Message: f.fault.Message, Code: f.fault.Code,
		}
		if r.repeats(d, found) {
			continue
		}
		if f.fault.Severity == finding.Warning {
			r.summary.Warnings++
		}
		found.Resource = d.resource()
		r.results = append(r.results, found)
	}
	return errors, warnings
}

// repeats reports whether a result was found before: that of a file which several clusters use, or of a chart that many resources install.
func (r *report) repeats(d document, found result) bool {
	if found.Code == finding.SchemaUnreadable {
		found = result{Code: found.Code, Message: found.Message}
	} else if d.built == nil {
		return false
	}
	found.Field = "" // It may have the hash of a generated name.
	if r.said == nil {
		r.said = map[result]bool{}
	}
	said := r.said[found]
	r.said[found] = true
	return said
}

// code returns the exit code.
func (r *report) code() int {
	switch {
	case r.incomplete:
		return ExitFailure
	case r.summary.Failed > 0:
		return ExitFaults
	case r.summary.Unchecked > 0 && !r.allowUnchecked:
		return ExitFailure
	}
	return ExitOK
}

// sorted returns results by position, errors first. It is never nil, which JSON would print as null.
func sorted(results []result) []result {
	out := append([]result{}, results...)
	slices.SortStableFunc(out, func(a, b result) int {
		return cmp.Or(
			cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column),
			cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Field, b.Field),
			cmp.Compare(a.Code, b.Code), cmp.Compare(a.Message, b.Message),
		)
	})
	return out
}

// write prints the report in a format, and nothing else.
func (r *report) write(w io.Writer, output string) error {
	for _, f := range formats() {
		if f.name == output {
			return f.write(r, w)
		}
	}
	return fmt.Errorf("unknown output format %q", output)
}

func writeResults(r *report, w io.Writer) error {
	return writeJSON(w, struct {
		Results []result `json:"results"`
		Summary summary  `json:"summary"`
	}{sorted(r.results), r.summary})
}

func writeJSON(w io.Writer, value any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(value); err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	return nil
}
