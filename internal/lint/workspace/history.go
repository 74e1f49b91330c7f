package workspace

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// maxHistory is how many commits before the base are tried.
const maxHistory = 20

// history reads the first parents of the base.
type history struct {
	w *Workspace
	// base is nil for a directory.
	base     Revision
	location repo.Location
	paths    []string
	opened   []Revision
}

// revisions ends at the first commit that cannot be read whole, as in a shallow clone.
func (h *history) revisions(ctx context.Context) iter.Seq2[string, compare.Revision] {
	return func(yield func(string, compare.Revision) bool) {
		if h.base == nil || len(h.base.Gaps()) > 0 || usesFilter(h.base) {
			return
		}
		for back := 1; back <= maxHistory; back++ {
			files, err := h.w.MergeBase(ctx, h.location.Root, fmt.Sprintf("%s~%d", h.base.ID(), back), h.w.openRoot(h.location.Root))
			if err != nil {
				return
			}
			h.opened = append(h.opened, files)
			revision, err := h.w.loadBase(ctx, files, h.location, h.paths)
			if err != nil || len(files.Gaps()) > 0 || !yield(files.ID()[:8], revision) {
				return
			}
		}
	}
}

func (h *history) close() (err error) {
	for _, files := range h.opened {
		err = errors.Join(err, files.Close())
	}
	return err
}

var filterAttribute = regexp.MustCompile(`\sfilter=\S`)

// usesFilter reports whether a Git filter such as git-crypt is set up. A commit may then fail here, and still have been deployed.
func usesFilter(files fs.FS) (found bool) {
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		if path.Base(name) == ".gitattributes" {
			text, _ := fs.ReadFile(files, name) // Close reports a file that cannot be read.
			found = found || filterAttribute.MatchString(strings.ReplaceAll(string(text), "filter=lfs", ""))
		}
		return nil
	})
	return found
}
