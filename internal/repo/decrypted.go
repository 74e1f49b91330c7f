package repo

import (
	"io/fs"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// An unlocked checkout has the plain text of the files that a Git filter, such as git-crypt, encrypts. The readers of
// the output may not have the key, so these files are treated like Secrets.

// IsEncryptedInGit reports whether Git stores a file in encrypted form, whether or not the checkout is unlocked.
func (r *Snapshot) IsEncryptedInGit(name string) bool {
	return r.options.Attributes != nil && r.options.Attributes.Encrypts(name)
}

// IsSecretFile is IsEncryptedInGit for a file that is named as in the output. The snapshot may be nil.
func (r *Snapshot) IsSecretFile(displayPath string) bool {
	if r == nil {
		return false
	}

	name, inside := r.Inside(displayPath)

	return inside && r.IsEncryptedInGit(name)
}

// HasSecretFiles reports whether IsSecretFile is true for any file that the snapshot may use.
func (r *Snapshot) HasSecretFiles() bool { return len(r.secrets.files()) > 0 }

// findSecretFiles searches whole folders, because a chart can read any file, and copy its content anywhere.
func (r *Snapshot) findSecretFiles() []string {
	names := slices.Collect(maps.Keys(r.consumed))
	for _, doc := range r.Documents {
		if name, inside := r.Inside(doc.File); inside {
			names = append(names, name)
		}
	}

	// Without a repository, the root is just the working directory, which may be huge.
	folders := r.loadedDirs
	if _, err := fs.Stat(r.Files, ".gitattributes"); err == nil || r.IncludesOutside {
		folders = []string{"."}
	}
	for _, folder := range folders {
		// A folder that cannot be read has no file that could be printed.
		_ = fs.WalkDir(r.Files, folder, func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				names = append(names, name)
			}
			return nil
		})
	}

	slices.Sort(names)

	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !r.IsEncryptedInGit(name) })
}

// addDecryptedFiles adds the values of the secret files that are not locked.
func (r *Snapshot) addDecryptedFiles(credentials *values.Credentials) {
	for _, name := range r.secrets.files() {
		text, err := fs.ReadFile(r.Files, name)
		if err == nil && !values.IsLocked(text) {
			credentials.AddSecretFile(string(build.UTF8(text)))
		}
	}
}
