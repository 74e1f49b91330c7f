package repo

import (
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// ReadOnce returns files of which each manifest is read only once. The caller of ReadFile must not change the result.
func ReadOnce(files fs.FS) fs.FS {
	if _, is := files.(*readOnce); is {
		return files
	}
	return &readOnce{FS: files}
}

type readOnce struct {
	fs.FS
	texts memo.Results[string, []byte]
}

func (f *readOnce) ReadFile(name string) ([]byte, error) {
	read := func() ([]byte, error) { return fs.ReadFile(f.FS, name) }
	if ext := path.Ext(name); ext != ".yaml" && ext != ".yml" {
		return read()
	}
	text, err := f.texts.Get(name, read)
	return slices.Clip(text), err
}

func (f *readOnce) ReadDir(name string) ([]fs.DirEntry, error) {
	return fs.ReadDir(f.FS, name) //nolint:wrapcheck // a file system returns the error of the one below it
}

func (f *readOnce) Stat(name string) (fs.FileInfo, error) {
	return fs.Stat(f.FS, name) //nolint:wrapcheck // as in ReadDir
}

func (f *readOnce) Lstat(name string) (fs.FileInfo, error) {
	return fs.Lstat(f.FS, name) //nolint:wrapcheck // as in ReadDir
}

func (f *readOnce) ReadLink(name string) (string, error) {
	return fs.ReadLink(f.FS, name) //nolint:wrapcheck // as in ReadDir
}
