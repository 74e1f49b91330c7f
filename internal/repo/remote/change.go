package remote

import (
	"bytes"
	"io/fs"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Change holds the two revisions of the checkout that a run compares. It is safe for concurrent use, and nil has no files.
type Change struct {
	Base, Head fs.FS

	listed memo.Map[string, []string]
	edited memo.Map[string, bool]
}

// Glob returns the names that a pattern matches in either revision, sorted.
func (c *Change) Glob(pattern string) []string {
	if c == nil {
		return nil
	}
	before, _ := fs.Glob(c.Base, pattern) // A malformed pattern matches nothing.
	after, _ := fs.Glob(c.Head, pattern)
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(before, after))))
}

// Edited returns the wanted files below a folder that the change adds, edits or deletes, sorted. It skips hidden folders.
func (c *Change) Edited(dir string, wanted func(name string) bool) []string {
	if c == nil {
		return nil
	}
	names := c.listed.Get(dir, func() []string {
		return slices.Compact(slices.Sorted(slices.Values(slices.Concat(filesBelow(c.Base, dir), filesBelow(c.Head, dir)))))
	})
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !wanted(name) || !c.edits(name) })
}

func (c *Change) edits(name string) bool {
	return c.edited.Get(name, func() bool {
		before, _ := fs.ReadFile(c.Base, name) // A missing file counts as empty.
		after, _ := fs.ReadFile(c.Head, name)
		return !bytes.Equal(before, after)
	})
}

func filesBelow(files fs.FS, dir string) []string {
	var names []string
	_ = fs.WalkDir(files, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // The folder may be in one revision only.
		case !entry.IsDir():
			names = append(names, name)
		case name != dir && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		}
		return nil
	})
	return names
}
