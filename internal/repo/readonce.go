package repo

import (
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// ReadOnce wraps a file system so that each YAML file is read only once, however many builds and searches use it.
// All callers of ReadFile share the returned bytes, and must not change them.
func ReadOnce(files fs.FS) fs.FS {
	if _, isWrapped := files.(*readOnceFS); isWrapped {
		return files
	}

	return &readOnceFS{FS: files}
}

// readOnceFS caches the content of YAML files. It forwards the other optional methods of io/fs, which embedding an
// fs.FS would hide.
type readOnceFS struct {
	fs.FS
	// contents holds the result of reading each YAML file, by path.
	contents memo.Results[string, []byte]
}

// ReadFile implements fs.ReadFileFS.
func (f *readOnceFS) ReadFile(name string) ([]byte, error) {
	read := func() ([]byte, error) { return fs.ReadFile(f.FS, name) }
	if ext := path.Ext(name); ext != ".yaml" && ext != ".yml" {
		return read()
	}

	content, err := f.contents.Get(name, read)

	// Without spare capacity, a caller's append cannot write into the shared array.
	return slices.Clip(content), err
}

// ReadDir implements fs.ReadDirFS.
func (f *readOnceFS) ReadDir(name string) ([]fs.DirEntry, error) {
	return fs.ReadDir(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// Stat implements fs.StatFS.
func (f *readOnceFS) Stat(name string) (fs.FileInfo, error) {
	return fs.Stat(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// Lstat implements fs.ReadLinkFS.
func (f *readOnceFS) Lstat(name string) (fs.FileInfo, error) {
	return fs.Lstat(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}

// ReadLink implements fs.ReadLinkFS.
func (f *readOnceFS) ReadLink(name string) (string, error) {
	return fs.ReadLink(f.FS, name) //nolint:wrapcheck // Callers expect the *fs.PathError itself.
}
