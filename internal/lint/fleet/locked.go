package fleet

import (
	"path"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipGitCryptErrors rewrites the errors of a release to "not checked" if they are caused by a file that git-crypt
// has encrypted. Such a file cannot be parsed in a locked checkout, but may be valid once it is decrypted.
func (f *Fleet) skipGitCryptErrors(entry *lint.Entry) {
	if entry.Release == nil {
		return
	}

	for i, found := range entry.Findings {
		if found.Severity != finding.Error {
			continue
		}

		if file := f.findEncryptedFile(entry.Release, found); file != "" {
			entry.Findings[i].Fault = repo.AsGitCryptFault(found.Fault, file)
		}
	}
}

// findEncryptedFile names the encrypted file that a finding is about, for use in a message. The file can be
// a values file of the release, the chart's default values, or a template. It returns "" if there is none.
func (f *Fleet) findEncryptedFile(release *lint.Release, found lint.Finding) string {
	if found.Code == finding.ValuesReferenceInvalid {
		valuesFile, _ := f.snapshot.Inside(found.File)
		if f.snapshot.IsGitCryptEncrypted(valuesFile) {
			return valuesFile
		}
	}

	if found.OfDefaults && release.GitOps != nil {
		defaultsFile := path.Join(release.GitOps.Chart.Path, "values.yaml")
		if f.snapshot.IsGitCryptEncrypted(defaultsFile) {
			return defaultsFile
		}
	}

	if found.Code == finding.RenderFailed && release.Chart != nil {
		return findEncryptedTemplate(release.Chart, found.Template)
	}

	return ""
}

// findEncryptedTemplate names the file of a template if it is encrypted, and returns "" otherwise.
// Helm prefixes a template with the name of its chart, as in "app/templates/secret.yaml".
func findEncryptedTemplate(helmChart *chart.Chart, template string) string {
	for _, file := range helmChart.AllFiles() {
		if values.IsLocked(file.Data) && template == path.Join(helmChart.Ref.Name, file.Name) {
			return file.Name + " of the chart"
		}
	}

	return ""
}
