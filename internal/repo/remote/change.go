package remote

import (
	"bytes"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// Change holds the two revisions of the checkout that a run compares. It is safe for concurrent
// use, and nil has no files.
type Change struct {
	Base, Head fs.FS

	// lock guards the files below each folder, and whether each file is edited.
	lock   sync.Mutex
	listed map[string][]string
	edited map[string]bool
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

// Edited returns the wanted files below a folder that the change adds, edits or deletes, sorted. It
// skips hidden folders.
func (c *Change) Edited(dir string, wanted func(name string) bool) []string {
	if c == nil {
		return nil
	}

	c.lock.Lock()
	defer c.lock.Unlock()
	if c.listed == nil {
		c.listed = map[string][]string{}
		c.edited = map[string]bool{}
	}

	names, known := c.listed[dir]
	if !known {
		names = slices.Compact(
			slices.Sorted(slices.Values(slices.Concat(filesBelow(c.Base, dir), filesBelow(c.Head, dir)))),
		)
		c.listed[dir] = names
	}

	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !wanted(name) || !c.edits(name) })
}

func (c *Change) edits(name string) bool {
	if _, known := c.edited[name]; !known {
		before, _ := fs.ReadFile(c.Base, name) // A missing file counts as empty.
		after, _ := fs.ReadFile(c.Head, name)
		c.edited[name] = !bytes.Equal(before, after)
	}
	return c.edited[name]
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
		return nil //nolint:nilerr // what cannot be listed has no files here
	})
	return names
}
