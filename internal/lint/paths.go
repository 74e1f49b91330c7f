package lint

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// IsAtOrBelow reports whether a name is one of the paths, or lies below one.
func IsAtOrBelow(name string, paths ...string) bool {
	return slices.ContainsFunc(paths, func(p string) bool {
		return p == "." || name == p || strings.HasPrefix(name, p+"/")
	})
}

// FindParentFolderWith returns the nearest folder above a name that has one of the files, empty for none.
func FindParentFolderWith(files fs.FS, name string, markers ...string) string {
	for name != "." {
		name = path.Dir(name)
		for _, marker := range markers {
			if _, err := fs.Stat(files, path.Join(name, marker)); err == nil {
				return name
			}
		}
	}
	return ""
}
