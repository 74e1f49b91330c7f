package gitfs

import (
	"context"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
)

// indexEntry matches what "git ls-files -z --stage --debug" prints of a regular file: its object,
// name, time of modification and size.
var indexEntry = regexp.MustCompile(
	`100\d{3} ([0-9a-f]+) 0\t([^\x00]+)\x00[^\x00]*?mtime: (\d+):(\d+)[^\x00]*?size: (\d+)`,
)

// unchangedFiltered returns the staged object of each file that passes through a filter, such as
// git-crypt's, and that the work tree has as it was staged. No filter is run, so that goes by size
// and time, as in "git status".
func unchangedFiltered(ctx context.Context, dir string, work fs.FS) (map[string]string, error) {
	return asStaged(ctx, dir, work, ":(exclude,attr:!filter)", ":(exclude,attr:filter=lfs)")
}

// asStaged is unchangedFiltered for all files but those that some pathspecs exclude.
func asStaged(ctx context.Context, dir string, work fs.FS, excluded ...string) (map[string]string, error) {
	listing, err := output(
		ctx,
		dir,
		append([]string{"ls-files", "-z", "--stage", "--debug", "--", "."}, excluded...)...)
	objects := map[string]string{}
	for _, entry := range indexEntry.FindAllStringSubmatch(listing, -1) {
		object := entry[1]
		name := entry[2]
		info, err := fs.Stat(work, name)
		if err != nil {
			continue
		}
		modified := info.ModTime()
		actual := []string{
			strconv.FormatInt(modified.Unix(), 10),
			strconv.Itoa(modified.Nanosecond()),
			strconv.FormatInt(info.Size(), 10),
		}
		if slices.Equal(actual, entry[3:]) {
			objects[name] = object
		}
	}

	return objects, err
}
