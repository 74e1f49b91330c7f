package repo

import (
	"io/fs"
	"slices"
	"unicode/utf8"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AsGitCryptFault returns a fault as what it is if git-crypt has encrypted the file that causes it: not
// checked. The cluster may have the key.
func AsGitCryptFault(f finding.Fault, name string) finding.Fault {
	why := finding.Because(name + " is encrypted with git-crypt")
	f.Code = finding.NotBuilt
	f.Unchecked = "file encrypted with git-crypt"
	f.Lowered = why.Reason
	f = f.WithText("not checked: " + why.Reason).Advise("run git-crypt unlock first")
	return f.Lower(why)
}

// IsGitCryptEncrypted reports whether git-crypt has encrypted a file of the repository.
func (r *Snapshot) IsGitCryptEncrypted(name string) bool {
	text, err := fs.ReadFile(r.Files, name)
	return err == nil && values.IsLocked(text)
}

func (r *Snapshot) isOtherBinary(name string) bool {
	text, _ := fs.ReadFile(r.Files, name)
	return !utf8.Valid(text) && !values.IsLocked(text)
}

// skipLocked applies Locked to the problems of files and builds.
func (r *Snapshot) skipLocked() {
	for _, d := range r.Documents {
		if d.Problem == nil || d.Problem.Code != finding.ManifestInvalid {
			continue
		}
		name, _ := r.Inside(d.Problem.File)
		causes := []string{name}
		if d.ofEnvFile && !slices.ContainsFunc(d.Suspects, r.isOtherBinary) {
			causes = d.Suspects
		}
		if i := slices.IndexFunc(causes, r.IsGitCryptEncrypted); i >= 0 {
			d.Problem = &Located{d.Problem.Position, AsGitCryptFault(d.Problem.Fault, causes[i])}
		}
	}
}
