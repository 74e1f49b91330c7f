package fleet

import (
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipUndeployedDefaults reports a chart as not checked, in place of the findings that only follow
// from defaults which nobody deploys. Each finding stays with its entry, so that a change to that
// entry and an ignore still find it. Reports make one line of them.
func (r *Fleet) skipUndeployedDefaults(e *lint.Entry) {
	for i := range e.Findings {
		f := &e.Findings[i]
		if !r.lacksRealValues(e, *f) || !expectsValues(r.snapshot.Files, e.Document.ChartFolder) {
			continue
		}
		const unknown = "no known release installs the chart"
		f.Fault = f.WithoutReason().WithoutFixes().AsGap(lint.RootValuesUnknown, declareRoot)
		f.Code = finding.RenderSkipped
		f.Message = "not checked, because " + unknown + " and it fails with its default values: " + f.Message
		f.Lowered = unknown
	}
}

// lacksRealValues reports whether a softened finding is about a value that is left open, rather
// than about one that is written.
func (r *Fleet) lacksRealValues(e *lint.Entry, f lint.Finding) bool {
	failed := f.Code == finding.RenderFailed && f.Severity == finding.Warning && !f.OfTemplate
	ofOpenField := slices.Contains(
		[]finding.Code{finding.ReferenceMissing, finding.FieldInvalid, finding.ObjectInvalid},
		f.Code,
	)
	incomplete := ofOpenField && f.Unchecked == lint.RootValuesUnknown
	if !failed && !incomplete {
		return false
	}

	name, _ := r.snapshot.Inside(f.File)
	folder := e.Document.ChartFolder
	ofChart := name == path.Join(folder, "Chart.yaml") || lint.IsAtOrBelow(name, path.Join(folder, "templates"))
	if failed && ofChart && e.Release != nil && len(e.Release.Missing) > 0 {
		return true
	}

	line, _ := r.lineOf(f)
	return lint.IsAtOrBelow(name, folder) && openLine.MatchString(line)
}

// expectsValues reports whether a chart shows that its defaults are not what is deployed: it has
// the values files of environments, or only empty defaults.
func expectsValues(files fs.FS, folder string) bool {
	if len(environments(files, folder)) > 0 {
		return true
	}
	text, _ := fs.ReadFile(files, path.Join(folder, "values.yaml"))
	defaults, _ := values.DecodeFile(text) // Where it cannot be read, the release says so.
	isSet := func(_ values.Path, v any) bool { return values.IsScalar(v) && v != nil && v != "" }
	return len(text) > 0 && !values.Any(defaults, nil, isSet)
}
