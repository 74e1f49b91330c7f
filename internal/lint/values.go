package lint

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// KeepValuesFindings reduces the findings to those that matter to a listing of the values: errors, and
// warnings that values are left out.
func (e *Entry) KeepValuesFindings(withDefaults bool) {
	e.Hide(ForValidate, func(_ int, f Finding) bool {
		matters := f.Code == finding.ManifestInvalid || f.Code == finding.ValuesReferenceInvalid ||
			f.Code == finding.CheckFailed ||
			(f.Code == finding.ChartPending && withDefaults)
		return f.Severity == finding.Warning && !matters
	})
	if e.Release != nil && len(e.Release.Missing) > 0 {
		e.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ReferenceMissing,
			Field:    "spec",
			Message: "some values are left out, since their source is not known here: " + strings.Join(
				e.Release.Missing,
				", ",
			),
		})
	}
}
