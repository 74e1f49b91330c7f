package remote

import (
	"bytes"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// Change holds the two revisions of the checkout that a run compares, and tells which files differ between them.
// It is safe for concurrent use. A nil Change has no files.
type Change struct {
	// Base holds the files before the change.
	Base fs.FS
	// Head holds the files after the change.
	Head fs.FS

	// mu guards the two caches below.
	mu sync.Mutex
	// filesByDir caches the sorted names of the files that either revision has below a folder.
	filesByDir map[string][]string
	// edited caches whether the content of a file differs between the revisions.
	edited map[string]bool
}

// Glob returns the sorted names that match a pattern in either revision.
func (c *Change) Glob(pattern string) []string {
	if c == nil {
		return nil
	}

	// Glob only fails for a malformed pattern, which matches nothing.
	inBase, _ := fs.Glob(c.Base, pattern)
	inHead, _ := fs.Glob(c.Head, pattern)

	return sortedUnion(inBase, inHead)
}

// Edited returns the sorted names of the files below dir that the change adds, edits or deletes.
// It only compares the files that wanted accepts, and skips hidden folders.
func (c *Change) Edited(dir string, wanted func(name string) bool) []string {
	if c == nil {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.filesByDir == nil {
		c.filesByDir = map[string][]string{}
		c.edited = map[string]bool{}
	}

	names, cached := c.filesByDir[dir]
	if !cached {
		names = sortedUnion(listFiles(c.Base, dir), listFiles(c.Head, dir))
		c.filesByDir[dir] = names
	}

	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !wanted(name) || !c.isEdited(name)
	})
}

// isEdited reports whether the content of a file differs between the revisions. The caller must hold mu.
func (c *Change) isEdited(name string) bool {
	if edited, cached := c.edited[name]; cached {
		return edited
	}

	// A missing file counts as empty.
	before, _ := fs.ReadFile(c.Base, name)
	after, _ := fs.ReadFile(c.Head, name)
	c.edited[name] = !bytes.Equal(before, after)

	return c.edited[name]
}

// listFiles returns the files at any depth below dir. It skips hidden folders and folders that cannot be read.
func listFiles(files fs.FS, dir string) []string {
	var names []string
	_ = fs.WalkDir(files, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // The folder may exist in only one of the revisions.
		}

		isHidden := name != dir && strings.HasPrefix(entry.Name(), ".")
		if !entry.IsDir() {
			names = append(names, name)
		} else if isHidden {
			return fs.SkipDir
		}

		return nil
	})

	return names
}

func sortedUnion(a, b []string) []string {
	names := slices.Concat(a, b)
	slices.Sort(names)

	return slices.Compact(names)
}
