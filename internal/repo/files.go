package repo

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

const (
	gitFolder = ".git"
	// maxLinks is how many links may lead on to each other.
	maxLinks = 20
)

// withoutGit hides what Git keeps for itself, such as the credentials of a pipeline: a chart could
// print what it is given as a value. It lists each folder once, reads each manifest once, and
// answers from those lists whether a file exists.
type withoutGit struct {
	fs.FS
	*listing
}

type listing struct {
	listed memo.Results[string, []fs.DirEntry]
	// hidden are further files and folders that do not exist.
	hidden map[string]bool
}

func hideGit(files fs.FS) withoutGit { return withoutGit{ReadOnce(files), &listing{}} }

// hideIgnored sets the files of the snapshot. Charts that were downloaded into the work tree stay
// readable, since the controllers download them too.
func (r *Snapshot) hideIgnored(files fs.FS) {
	visible := hideGit(files)
	downloaded := map[string]bool{}
	excluded := r.options.Exclude
	visible.hidden = map[string]bool{}
	for _, name := range r.options.Ignored {
		downloaded[name] = hideAllButCharts(files, name, visible.hidden)
	}
	r.Files, r.options.Exclude = visible, func(name string) bool {
		return downloaded[name] || (excluded != nil && excluded(name))
	}
}

// hideAllButCharts hides a file or folder, except the downloaded charts that it is or holds. It
// reports whether there are any.
func hideAllButCharts(files fs.FS, name string, hidden map[string]bool) (kept bool) {
	if convention.IsDownloadedChart(name) {
		if path.Ext(name) == ".tgz" || path.Base(name) == "Chart.lock" || build.IsChart(files, name) {
			return true
		}
		entries, _ := fs.ReadDir(files, name) // A file has none.
		for _, entry := range entries {
			kept = hideAllButCharts(files, path.Join(name, entry.Name()), hidden) || kept
		}
	}
	hidden[name] = !kept
	return kept
}

// ReadFile returns the content of a file, which the caller must not change.
func (f withoutGit) ReadFile(name string) ([]byte, error) {
	if _, err := f.find(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return fs.ReadFile(f.FS, name) //nolint:wrapcheck // as in Stat
}

// Stat describes a file without opening it.
func (f withoutGit) Stat(name string) (fs.FileInfo, error) {
	entry, err := f.find(name)
	switch {
	case err != nil:
		return nil, &fs.PathError{Op: "stat", Path: name, Err: err}
	case entry != nil:
		return entry.Info() //nolint:wrapcheck // a file system returns the error of the one below it
	}
	return fs.Stat(f.FS, name) //nolint:wrapcheck // as above
}

// Open opens a file.
func (f withoutGit) Open(name string) (fs.File, error) {
	if _, err := f.find(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return f.FS.Open(name) //nolint:wrapcheck // as in Stat
}

// ReadDir lists a folder.
func (f withoutGit) ReadDir(name string) ([]fs.DirEntry, error) {
	if _, err := f.find(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	entries, err := f.list(name)
	return slices.Clone(entries), err
}

func (f withoutGit) list(dir string) ([]fs.DirEntry, error) {
	return f.listed.Get(dir, func() ([]fs.DirEntry, error) {
		entries, err := fs.ReadDir(f.FS, dir)
		entries = slices.DeleteFunc(slices.Clone(entries), func(e fs.DirEntry) bool {
			return strings.EqualFold(e.Name(), gitFolder) || f.hidden[path.Join(dir, e.Name())]
		})
		slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
		return entries, err //nolint:wrapcheck // as in Stat
	})
}

// find fails for a path that may not be read. It returns the entry of one that goes through no link.
func (f withoutGit) find(name string) (fs.DirEntry, error) {
	var entry fs.DirEntry
	at := "."
	end := -1
	for part := range strings.SplitSeq(name, "/") {
		if (entry != nil && !entry.IsDir()) || part == "." || part == ".." || part == "" {
			return nil, f.follow(name)
		}

		entries, err := f.list(at)
		if err != nil {
			return nil, f.follow(name)
		}

		i, found := slices.BinarySearchFunc(entries, part, func(e fs.DirEntry, name string) int {
			return strings.Compare(e.Name(), name)
		})
		if !found {
			return nil, fs.ErrNotExist
		}

		end += 1 + len(part)
		entry = entries[i]
		at = name[:end]
	}

	if entry.Type()&fs.ModeSymlink != 0 {
		return nil, f.follow(name)
	}

	return entry, nil
}

// follow fails for a path that leads into the folder of Git, by its names or by links, or whose links have no end.
func (f withoutGit) follow(name string) error {
	at := "."
	links := 0
	for parts := strings.Split(name, "/"); len(parts) > 0; {
		next := path.Join(at, parts[0])
		if strings.EqualFold(parts[0], gitFolder) {
			return fs.ErrNotExist
		}

		parts = parts[1:]
		if info, err := fs.Lstat(f.FS, next); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			at = next
			continue
		}

		target, err := fs.ReadLink(f.FS, next)
		if err != nil {
			return fs.ErrNotExist
		}

		links++
		if links > maxLinks {
			return fmt.Errorf("%w: %w", fs.ErrNotExist, build.ErrLinkCycle)
		}

		parts = append(strings.Split(filepath.ToSlash(target), "/"), parts...)
	}

	return nil
}
