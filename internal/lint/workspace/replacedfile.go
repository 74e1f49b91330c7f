package workspace

import "io/fs"

// replacedFile is a work tree in which one file has another content.
type replacedFile struct {
	tree fs.FS
	name string
	// replacement has the file under the same name.
	replacement fs.FS
}

// source returns the file system that has the content of a path.
func (f *replacedFile) source(name string) fs.FS {
	if name == f.name {
		return f.replacement
	}
	return f.tree
}

// Open implements fs.FS.
func (f *replacedFile) Open(name string) (fs.File, error) {
	return f.source(name).Open(name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// ReadFile implements fs.ReadFileFS.
func (f *replacedFile) ReadFile(name string) ([]byte, error) {
	return fs.ReadFile(f.source(name), name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// Stat implements fs.StatFS.
func (f *replacedFile) Stat(name string) (fs.FileInfo, error) {
	return fs.Stat(f.source(name), name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// Lstat implements fs.ReadLinkFS.
func (f *replacedFile) Lstat(name string) (fs.FileInfo, error) {
	return fs.Lstat(f.tree, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// ReadLink implements fs.ReadLinkFS.
func (f *replacedFile) ReadLink(name string) (string, error) {
	return fs.ReadLink(f.tree, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}
