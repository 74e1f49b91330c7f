package lint

import (
	"io/fs"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipLocked reports a file or a chart as not checked, in place of the errors that follow from its encryption with git-crypt.
func (r *Fleet) skipLocked(e *Entry) {
	for i := range e.Findings {
		f := &e.Findings[i]
		if name := r.lockedFile(e, *f); name != "" {
			f.Severity, f.Code, f.Unchecked, f.Remedy = finding.Warning, finding.NotBuilt, build.CauseLocked, build.RemedyLocked
			f.Message = "not checked: " + name + " is encrypted with git-crypt"
		}
	}
}

// lockedFile returns the encrypted file that causes an error, empty for none.
func (r *Fleet) lockedFile(e *Entry, f Finding) string {
	switch {
	case f.Severity != finding.Error:
	case f.Code == finding.ManifestInvalid, f.Code == finding.ValuesReferenceInvalid:
		name, _ := r.snapshot.Inside(f.File)
		if text, err := fs.ReadFile(r.snapshot.Files, name); err == nil && values.IsLocked(text) {
			return name
		}
	case f.Code == finding.RenderFailed && e.Release != nil && e.Release.Chart != nil:
		files := e.Release.Chart.AllFiles()
		if i := slices.IndexFunc(files, func(file chart.File) bool { return values.IsLocked(file.Data) }); i >= 0 {
			return files[i].Name + " of the chart"
		}
	}
	return ""
}
