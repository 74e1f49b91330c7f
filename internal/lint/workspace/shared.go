package workspace

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// shareRoots lets all revisions read a manifest of the work tree once. The base takes its unchanged files from there.
func (w *Workspace) shareRoots() {
	open := w.Root
	opened := &memo.Results[string, fs.FS]{}
	if open == nil {
		return
	}
	w.Root = func(dir string) (fs.FS, error) {
		return opened.Get(dir, func() (fs.FS, error) {
			files, err := open(dir)
			return repo.ReadOnce(files), err
		})
	}
}

// Computed counts the results of a kind, such as repo.Parses, that the runs so far had to compute.
func (w *Workspace) Computed(kind string) int { return w.cache.Computed(kind) }
