package lint

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// IsAtOrBelow reports whether name equals one of the paths or lies below one of them.
// For example, "apps/web/pvc.yaml" is below "apps" and below ".", but not below "app".
// All arguments must be clean, slash-separated paths.
func IsAtOrBelow(name string, paths ...string) bool {
	return slices.ContainsFunc(paths, func(parent string) bool {
		return parent == "." || name == parent || strings.HasPrefix(name, parent+"/")
	})
}

// FindParentFolderWith returns the nearest folder above name that contains one of the marker files, or "" if there
// is none. For example, the marker "Chart.yaml" finds the chart that a template belongs to.
// The name must be relative to the root of files.
func FindParentFolderWith(files fs.FS, name string, markers ...string) string {
	folder := name
	for folder != "." {
		folder = path.Dir(folder)

		for _, marker := range markers {
			if _, err := fs.Stat(files, path.Join(folder, marker)); err == nil {
				return folder
			}
		}
	}

	return ""
}
