package remote

import (
	"errors"
	"io/fs"
	"path"
	"strings"
)

// These texts describe a path that is missing from a Tree, although the controller in the cluster may find it.
const (
	CauseNotCheckedOut = "path not in the checkout"
	RemedyCheckOut     = "check the path, the Git remote and the submodules of the checkout"
)

// Tree holds the files of one revision of a Git repository. It stands in for the files that Flux or Argo CD fetches
// in the cluster.
type Tree struct {
	// Files is rooted at the top of the repository.
	Files fs.FS
	// Key identifies the repository, such as github.com/acme/fleet. It is empty for the checked work tree.
	Key string
	// Ref is the short name of the revision, such as v1.0.0. It is empty for the checked work tree.
	Ref string
	// Assumed is true if the controller may see other files, as with a sparse checkout or a cached branch.
	Assumed bool
	// Change holds the compared revisions of the checked work tree. It is nil for any other tree.
	Change *Change
}

// Label returns the name of a file in findings. A file of the checked work tree keeps its path. Any other file gets
// a URL in Kustomize's format, such as https://example.com/acme/base//crds.yaml?ref=v1.
func (t Tree) Label(file string) string {
	if t.Key == "" {
		return file
	}

	url := "https://" + t.Key + "//" + file + "?ref=" + t.Ref

	return strings.TrimSuffix(url, "?ref=")
}

// Lacks reports whether a path is certainly missing for the controller too, and not just from the local files.
func (t Tree) Lacks(name string) bool {
	if _, err := fs.Stat(t.Files, name); !errors.Is(err, fs.ErrNotExist) {
		return false
	}

	return !t.Assumed && EmptySubmodule(t.Files, name) == ""
}

// EmptySubmodule returns the folder of the submodule that contains a path, if that submodule is not checked out.
// Otherwise it returns "".
func EmptySubmodule(files fs.FS, name string) string {
	gitmodules := readText(files, ".gitmodules")
	for _, dir := range configValues(gitmodules, "submodule", "path") {
		dir = path.Clean(dir)
		if !strings.HasPrefix(name+"/", dir+"/") {
			continue
		}

		// A missing folder counts as empty.
		if entries, _ := fs.ReadDir(files, dir); len(entries) == 0 {
			return dir
		}
	}

	return ""
}
