package workspace

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// shareRoots makes a comparison read each manifest of the work tree only once. The base takes its unchanged files from
// the work tree, so both revisions would read most of them.
func (w *Workspace) shareRoots() {
	openRoot := w.Root
	if openRoot == nil {
		return
	}

	opened := &memo.Results[string, fs.FS]{}
	w.Root = func(dir string) (fs.FS, error) {
		return opened.Get(dir, func() (fs.FS, error) {
			files, err := openRoot(dir)
			return repo.ReadOnce(files), err
		})
	}
}

// Computed counts the cache misses of one kind of work, such as repo.Parses. Tests use it to show that work is shared.
func (w *Workspace) Computed(kind string) int { return w.cache.Computed(kind) }
