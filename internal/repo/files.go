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
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

const (
	gitFolder = ".git"
	// maxLinks limits the symbolic links that one path may pass through, which stops a cycle of links.
	maxLinks = 20
)

// visibleFS is a work tree without .git and without the files that Git ignores. The .git folder may hold the
// credentials of a pipeline, which a chart could print if a manifest named such a file as its values.
//
// It lists each folder and reads each manifest only once, and uses the listings to tell whether a file exists.
type visibleFS struct {
	fs.FS
	*listings
}

// listings is the state that all copies of a visibleFS share.
type listings struct {
	// entriesByDir caches the visible entries of each folder, sorted by name.
	entriesByDir memo.Results[string, []fs.DirEntry]
	// hidden is true for the paths to hide in addition to .git.
	hidden map[string]bool
}

func newVisibleFS(files fs.FS) visibleFS {
	return visibleFS{FS: ReadOnce(files), listings: &listings{}}
}

// setFiles sets the files of the snapshot, and hides the paths that Git ignores.
func (r *Snapshot) setFiles(files fs.FS) {
	visible := newVisibleFS(files)
	visible.hidden = map[string]bool{}

	hasDownloadedChart := map[string]bool{}
	for _, name := range r.options.Ignored {
		hasDownloadedChart[name] = hideAllButCharts(files, name, visible.hidden)
	}
	r.Files = visible

	// Downloaded charts stay readable, since the controllers download them too. They are not checked by themselves.
	isExcludedByUser := r.options.Exclude
	r.options.Exclude = func(name string) bool {
		if hasDownloadedChart[name] {
			return true
		}

		return isExcludedByUser != nil && isExcludedByUser(name)
	}
}

// hideAllButCharts adds a file or folder to hidden, but spares downloaded charts such as web/charts/redis-1.0.0.tgz.
// It reports whether it has spared any.
func hideAllButCharts(files fs.FS, name string, hidden map[string]bool) bool {
	if !convention.IsDownloadedChart(name) {
		hidden[name] = true
		return false
	}
	if path.Ext(name) == ".tgz" || path.Base(name) == "Chart.lock" || build.IsChart(files, name) {
		return true
	}

	hasChart := false
	entries, _ := fs.ReadDir(files, name) // This fails for a file, which has no entries.
	for _, entry := range entries {
		if hideAllButCharts(files, path.Join(name, entry.Name()), hidden) {
			hasChart = true
		}
	}
	hidden[name] = !hasChart

	return hasChart
}

// Open implements fs.FS.
func (f visibleFS) Open(name string) (fs.File, error) {
	if _, err := f.lookup(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}

	return f.FS.Open(name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// ReadFile implements fs.ReadFileFS. The caller must not change the result, which may be cached.
func (f visibleFS) ReadFile(name string) ([]byte, error) {
	if _, err := f.lookup(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}

	return fs.ReadFile(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// Stat implements fs.StatFS.
func (f visibleFS) Stat(name string) (fs.FileInfo, error) {
	entry, err := f.lookup(name)
	if err != nil {
		return nil, &fs.PathError{Op: "stat", Path: name, Err: err}
	}
	if entry != nil {
		return entry.Info() //nolint:wrapcheck // Callers expect the *fs.PathError itself.
	}

	return fs.Stat(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// ReadDir implements fs.ReadDirFS.
func (f visibleFS) ReadDir(name string) ([]fs.DirEntry, error) {
	if _, err := f.lookup(name); err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}

	entries, err := f.listVisible(name)

	return slices.Clone(entries), err
}

// listVisible returns the cached entries of a folder. Like fs.ReadDir, it may return some entries with an error.
func (f visibleFS) listVisible(dir string) ([]fs.DirEntry, error) {
	return f.entriesByDir.Get(dir, func() ([]fs.DirEntry, error) {
		entries, err := fs.ReadDir(f.FS, dir)
		entries = slices.DeleteFunc(slices.Clone(entries), func(entry fs.DirEntry) bool {
			return strings.EqualFold(entry.Name(), gitFolder) || f.hidden[path.Join(dir, entry.Name())]
		})
		slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })

		return entries, err //nolint:wrapcheck // Callers expect the *fs.PathError itself.
	})
}

// lookup finds a path in the cached listings, and fails if the path is missing or hidden.
// If the listings cannot decide, as for a path with a link, it returns a nil entry and the result of checkLinks.
func (f visibleFS) lookup(name string) (fs.DirEntry, error) {
	var entry fs.DirEntry
	dir := "."
	offset := 0

	for segment := range strings.SplitSeq(name, "/") {
		isBelowLinkOrFile := entry != nil && !entry.IsDir()
		isUnlisted := segment == "." || segment == ".." || segment == ""
		if isBelowLinkOrFile || isUnlisted {
			return nil, f.checkLinks(name)
		}

		entries, err := f.listVisible(dir)
		if err != nil {
			return nil, f.checkLinks(name)
		}

		i, found := slices.BinarySearchFunc(entries, segment, func(candidate fs.DirEntry, wanted string) int {
			return strings.Compare(candidate.Name(), wanted)
		})
		if !found {
			return nil, fs.ErrNotExist
		}

		entry = entries[i]
		dir = name[:offset+len(segment)] // Unlike path.Join, this does not allocate.
		offset = len(dir) + len("/")
	}

	if entry.Type()&fs.ModeSymlink != 0 {
		return nil, f.checkLinks(name)
	}

	return entry, nil
}

// checkLinks follows the symbolic links in a path. It fails if the path leads into .git or into a cycle of links.
// It also fails for a link that Git keeps while it ignores the linked file, because that link is broken in a clone.
func (f visibleFS) checkLinks(name string) error {
	resolved := "."
	remaining := strings.Split(name, "/")
	linksFollowed := 0
	reachesHidden := false

	for len(remaining) > 0 {
		segment := remaining[0]
		remaining = remaining[1:]
		if strings.EqualFold(segment, gitFolder) {
			return fs.ErrNotExist
		}

		next := path.Join(resolved, segment)
		reachesHidden = reachesHidden || f.hidden[next]

		// A missing path is left for the underlying file system to report.
		if info, err := fs.Lstat(f.FS, next); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			resolved = next
			continue
		}

		target, err := fs.ReadLink(f.FS, next)
		if err != nil {
			return fs.ErrNotExist
		}

		linksFollowed++
		if linksFollowed > maxLinks {
			return fmt.Errorf("%w: %w", fs.ErrNotExist, build.ErrLinkCycle)
		}

		remaining = append(strings.Split(filepath.ToSlash(target), "/"), remaining...)
	}

	if reachesHidden && f.isFileLinkKeptByGit(name) {
		return fs.ErrNotExist
	}

	return nil
}

// isFileLinkKeptByGit reports whether a path is a link to a file, and is not ignored itself.
// An ignored link may be a downloaded chart, and a link to a folder may be a path that the user has named.
func (f visibleFS) isFileLinkKeptByGit(name string) bool {
	link, err := fs.Lstat(f.FS, name)
	if err != nil || link.Mode()&fs.ModeSymlink == 0 {
		return false
	}

	target, err := fs.Stat(f.FS, name)
	if err != nil || target.IsDir() {
		return false
	}

	return !remote.IgnoredByGit(f.FS, name)
}
