package lint

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// KeepValuesFindings prepares the entry for a command that prints the values of its release. It keeps only errors
// and the warnings that explain why values are missing, and adds a warning for sources that could not be read.
// Set withDefaults if the output includes the chart's default values.
func (e *Entry) KeepValuesFindings(withDefaults bool) {
	e.Hide(ForValidate, func(_ int, f Finding) bool {
		return f.Severity == finding.Warning && !explainsMissingValues(f.Code, withDefaults)
	})

	if e.Release == nil || len(e.Release.Missing) == 0 {
		return
	}

	missingSources := strings.Join(e.Release.Missing, ", ")
	e.Add(finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Field:    "spec",
		Message:  "some values are left out, since their source is not known here: " + missingSources,
	})
}

// explainsMissingValues reports whether a warning with this code means that the printed values may be incomplete.
func explainsMissingValues(code finding.Code, withDefaults bool) bool {
	// An unavailable chart matters only if its defaults are printed.
	if code == finding.ChartPending {
		return withDefaults
	}

	return code == finding.ManifestInvalid || code == finding.ValuesReferenceInvalid || code == finding.CheckFailed
}
