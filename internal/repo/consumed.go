package repo

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"
)

// IsConsumedByBuild reports whether a file, named as in the output, went into a build that succeeded.
func (r *Snapshot) IsConsumedByBuild(file string) bool {
	name, _ := r.Inside(file)
	return r.consumed[name] && !r.built.Ignored[name]
}

// ReadByBuild reports whether a build that succeeded, or a generator of Applications, has read a
// path of the repository.
func (r *Snapshot) ReadByBuild(name string) bool {
	return (r.consumed[name] && !r.built.Ignored[name]) || slices.Contains(r.built.GeneratorFiles, name)
}

// OpaqueFiles returns the paths that a build needs, and of which SOPS hides what they hold.
func (r *Snapshot) OpaqueFiles() []string { return r.built.Opaque }

// IsExcluded reports whether a path of the repository, or a folder above it, is checked only if something uses it.
func (r *Snapshot) IsExcluded(name string) bool {
	for ; name != "."; name = path.Dir(name) {
		if r.excludes(name) {
			return true
		}
	}
	return false
}

// LinkTarget returns what a symbolic link says, and nothing for another path.
func (r *Snapshot) LinkTarget(name string) string {
	files, ok := r.Files.(withoutGit)
	if !ok {
		return ""
	}
	target, _ := fs.ReadLink(files.FS, name) // It is no link.
	return filepath.ToSlash(target)
}

// IgnoredByGit returns the files and folders of the work tree that no commit gets.
func (r *Snapshot) IgnoredByGit() []string { return r.options.Ignored }
