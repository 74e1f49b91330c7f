package repo

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Location tells where a repository is on disk, and converts between two forms of a path. The code names a file
// relative to the root, such as apps/web.yaml. A user whose working directory is apps types and sees web.yaml.
type Location struct {
	// Root is the top directory of the repository.
	Root string
	// WorkingDir is the directory that the user's relative paths start from.
	WorkingDir string
	// FullPaths makes the output show whole paths instead of paths relative to WorkingDir.
	FullPaths bool
	// IncludesOutside makes Inside accept every path, for a snapshot of single files that may be anywhere on disk.
	IncludesOutside bool
}

// Find locates the Git repository that contains the first path of the command line. Without a repository, the root
// is the working directory, or the path itself if it is outside the working directory.
func Find(paths []string, workingDir string, dirFS func(dir string) fs.FS) Location {
	location := Location{Root: cmp.Or(workingDir, "."), WorkingDir: workingDir}

	start := location.Root
	for _, userPath := range paths {
		if userPath != "-" { // "-" is standard input.
			start = location.resolve(userPath)
			location.FullPaths = filepath.IsAbs(userPath)

			break
		}
	}

	if root, found := findGitRoot(start, dirFS); found {
		location.Root = root
	} else if _, inside := location.Inside(start); !inside {
		location.Root = start
	}

	return location
}

// Inside converts a path from the command line or the output to a name relative to the root.
// It also reports whether the path is inside the repository.
func (l Location) Inside(userPath string) (string, bool) {
	fullPath := l.resolve(userPath)
	relative, err := filepath.Rel(l.Root, fullPath)
	inside := err == nil && filepath.IsLocal(relative)

	if !inside && l.IncludesOutside {
		return toOutsideName(fullPath), true
	}

	return filepath.ToSlash(relative), inside
}

// DisplayPath converts a name relative to the root to the path that the output shows. It is the reverse of Inside.
func (l Location) DisplayPath(file string) string {
	// A file of another repository is named by its URL.
	if strings.Contains(file, "://") {
		return finding.WithoutCredentials(file)
	}

	if l.IncludesOutside {
		if absolute, isOutside := fromOutsideName(file); isOutside {
			return l.displayOutsidePath(absolute)
		}
	}

	fullPath := filepath.Join(l.Root, filepath.FromSlash(file))
	if !l.FullPaths && l.WorkingDir != "" {
		if relative, err := filepath.Rel(l.WorkingDir, fullPath); err == nil {
			return filepath.ToSlash(relative)
		}
	}

	return filepath.ToSlash(fullPath)
}

// resolve joins a relative path to the working directory, and cleans an absolute path.
func (l Location) resolve(userPath string) string {
	if filepath.IsAbs(userPath) {
		return filepath.Clean(userPath)
	}

	return filepath.Join(l.WorkingDir, userPath)
}

// findGitRoot returns the nearest directory at or above dir that contains .git.
func findGitRoot(dir string, dirFS func(dir string) fs.FS) (string, bool) {
	for {
		if _, err := fs.Stat(dirFS(dir), gitFolder); err == nil {
			return dir, true
		}

		parent := filepath.Dir(dir)
		if parent == dir {
			return "", false
		}
		dir = parent
	}
}

// isDir reports whether a file system, which may be nil, is rooted at an existing directory.
func isDir(dir fs.FS) bool {
	if dir == nil {
		return false
	}

	info, err := fs.Stat(dir, ".")

	return err == nil && info.IsDir()
}
