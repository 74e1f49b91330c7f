package gitfs

import (
	"context"
	"io/fs"
	"regexp"
	"strconv"
)

// indexEntryPattern matches a regular file in the output of "git ls-files -z --stage --debug", and captures the
// fields of indexEntry. An entry has this form:
//
//	100644 OBJECT 0<tab>NAME<NUL> ... mtime: SECONDS:NANOSECONDS ... size: BYTES
var indexEntryPattern = regexp.MustCompile(
	`100\d{3} ([0-9a-f]+) 0\t([^\x00]+)\x00[^\x00]*?mtime: (\d+):(\d+)[^\x00]*?size: (\d+)`,
)

// indexEntry is the state of a file at the time it was staged. The numbers are in decimal, as Git prints them.
type indexEntry struct {
	objectID     string
	name         string
	mtimeSeconds string
	mtimeNanos   string
	size         string
}

// listUntouchedFiltered is listUntouched for the files that pass through a Git filter other than LFS, such as
// git-crypt. This package never runs a filter, so it cannot compare these files by content.
func listUntouchedFiltered(ctx context.Context, dir string, workTree fs.FS) (map[string]string, error) {
	const (
		excludeUnfiltered = ":(exclude,attr:!filter)"
		excludeLFS        = ":(exclude,attr:filter=lfs)"
	)

	return listUntouched(ctx, dir, workTree, excludeUnfiltered, excludeLFS)
}

// listUntouched finds the files that were not modified since they were staged, and returns their staged object IDs
// by name. The excludes are Git pathspecs of the files to leave out.
func listUntouched(ctx context.Context, dir string, workTree fs.FS, excludes ...string) (map[string]string, error) {
	args := append([]string{"ls-files", "-z", "--stage", "--debug", "--", "."}, excludes...)
	listing, err := runGit(ctx, dir, args...)
	if err != nil {
		return nil, err
	}

	objectIDs := map[string]string{}
	for _, match := range indexEntryPattern.FindAllStringSubmatch(listing, -1) {
		entry := indexEntry{
			objectID:     match[1],
			name:         match[2],
			mtimeSeconds: match[3],
			mtimeNanos:   match[4],
			size:         match[5],
		}
		if entry.isUntouched(workTree) {
			objectIDs[entry.name] = entry.objectID
		}
	}

	return objectIDs, nil
}

// isUntouched reports whether the work tree still has the file as it was staged.
// Like "git status", it goes by the size and the modification time.
func (e indexEntry) isUntouched(workTree fs.FS) bool {
	info, err := fs.Stat(workTree, e.name)
	if err != nil {
		return false
	}

	modified := info.ModTime()

	return e.mtimeSeconds == strconv.FormatInt(modified.Unix(), 10) &&
		e.mtimeNanos == strconv.Itoa(modified.Nanosecond()) &&
		e.size == strconv.FormatInt(info.Size(), 10)
}
