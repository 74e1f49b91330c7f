package gitfs

import (
	"bytes"
	"io/fs"
	"path"
)

// checkout is the work tree that a base commit is compared with. Its maps are keyed by path.
// A file is untouched if its size and modification time have not changed since it was staged.
type checkout struct {
	files fs.FS
	// filtered has the staged object IDs of the untouched files that pass through a filter, such as git-crypt.
	filtered map[string]string
	// untouched returns the staged object IDs of all untouched files except YAML files. It runs Git on first use.
	untouched func() map[string]string
	// executable has the staged executable bit of each file.
	executable map[string]bool
}

// Unchanged reports whether a regular file is the same in the commit and in the work tree given to OpenBase.
// It compares object IDs, because a partial clone or Git LFS may not have the committed content.
func (f *FS) Unchanged(name string) bool {
	committed, err := f.lookup(name, followLastLink)
	if err != nil {
		return false
	}

	executable, isStaged := f.checkout.executable[name]
	if isStaged && executable != committed.executable {
		return false
	}

	// A file without an object ID is an untracked chart archive, which was taken from the work tree.
	if committed.objectID == "" {
		return true
	}

	return f.checkout.isStagedAs(name, committed.objectID) || f.checkout.hashesTo(name, committed.objectID)
}

// isStagedAs reports whether the index shows that a file still has an object ID, which saves reading the file.
func (c checkout) isStagedAs(name, objectID string) bool {
	if c.filtered[name] == objectID {
		return true
	}

	// Manifests are read anyway, so it is not worth running Git for them.
	isManifest := path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"

	return !isManifest && c.untouched()[name] == objectID
}

// hashesTo reports whether a file has an object ID in any form that Git may commit: as it is, with converted line
// endings, or as a Git LFS pointer.
func (c checkout) hashesTo(name, objectID string) bool {
	content, err := fs.ReadFile(c.files, name)
	if err != nil {
		return false
	}

	return hasObjectID(content, objectID) ||
		hasObjectID(convertToLF(content), objectID) ||
		hasObjectID(formatLFSPointer(content), objectID)
}

// fileReader returns a function that reads a file of the work tree on demand.
func (c checkout) fileReader(name string) readFunc {
	return func() ([]byte, error) { return fs.ReadFile(c.files, name) }
}

func convertToLF(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}
