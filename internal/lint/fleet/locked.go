package fleet

import (
	"path"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipLocked reports a release as not checked, in place of the errors about a file of it that git-crypt has encrypted.
func (r *Fleet) skipLocked(e *lint.Entry) {
	for i, f := range e.Findings {
		if name := r.lockedFile(e, f); name != "" {
			e.Findings[i].Fault = repo.AsGitCryptFault(f.Fault, name)
		}
	}
}

// lockedFile returns the encrypted file that an error is about, empty for none.
func (r *Fleet) lockedFile(e *lint.Entry, f lint.Finding) string {
	if f.Severity != finding.Error || e.Release == nil {
		return ""
	}
	if name, _ := r.snapshot.Inside(f.File); f.Code == finding.ValuesReferenceInvalid && r.snapshot.IsGitCryptEncrypted(name) {
		return name
	}
	if f.OfDefaults && e.Release.GitOps != nil {
		if name := path.Join(e.Release.GitOps.Chart.Path, "values.yaml"); r.snapshot.IsGitCryptEncrypted(name) {
			return name
		}
	}
	if f.Code != finding.RenderFailed || e.Release.Chart == nil {
		return ""
	}

	for _, file := range e.Release.Chart.AllFiles() {
		if values.IsLocked(file.Data) && f.Template == path.Join(e.Release.Chart.Ref.Name, file.Name) {
			return file.Name + " of the chart"
		}
	}

	return ""
}
