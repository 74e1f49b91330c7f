package repo

import (
	"io/fs"
	"slices"
	"unicode/utf8"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CauseGitCrypt is the reason why a locked file counts as not checked.
const CauseGitCrypt finding.Cause = "file encrypted with git-crypt"

// AsGitCryptFault turns an error that an encrypted file causes into a warning that the file was not checked.
// Until "git-crypt unlock" is run, the file looks like invalid YAML here, but the cluster may have the key.
func AsGitCryptFault(fault finding.Fault, file string) finding.Fault {
	cause := finding.Because(file + " is encrypted with git-crypt")

	fault.Code = finding.NotBuilt
	fault.Unchecked = CauseGitCrypt
	fault.Lowered = cause.Reason
	fault = fault.WithText("not checked: " + cause.Reason).Advise("run git-crypt unlock first")

	return fault.Lower(cause)
}

// IsGitCryptEncrypted reports whether git-crypt has encrypted a file of the repository.
func (r *Snapshot) IsGitCryptEncrypted(name string) bool {
	text, err := fs.ReadFile(r.Files, name)

	return err == nil && values.IsLocked(text)
}

// lowerGitCryptProblems applies AsGitCryptFault to each parse or build error that an encrypted file causes.
func (r *Snapshot) lowerGitCryptProblems() {
	for _, doc := range r.Documents {
		if doc.Problem == nil || doc.Problem.Code != finding.ManifestInvalid {
			continue
		}

		for _, file := range r.possibleCauses(doc) {
			if r.IsGitCryptEncrypted(file) {
				warning := AsGitCryptFault(doc.Problem.Fault, file)
				doc.Problem = &Located{Position: doc.Problem.Position, Fault: warning}

				break
			}
		}
	}
}

// possibleCauses returns the files whose encryption would explain the problem of a document.
func (r *Snapshot) possibleCauses(doc *Document) []string {
	// Kustomize does not say which env file is not UTF-8. An encrypted file is only to blame if no other is binary.
	if doc.ofEnvFile && !slices.ContainsFunc(doc.Suspects, r.isUnencryptedBinary) {
		return doc.Suspects
	}

	name, _ := r.Inside(doc.Problem.File)

	return []string{name}
}

// isUnencryptedBinary reports whether a file is invalid UTF-8 for another reason than git-crypt.
func (r *Snapshot) isUnencryptedBinary(name string) bool {
	text, _ := fs.ReadFile(r.Files, name) // An unreadable file counts as empty text.

	return !utf8.Valid(text) && !values.IsLocked(text)
}
