package gitfs

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	maxLinks    = 20
	maxFileSize = 256 << 20
)

var (
	errEscapes  = errors.New("path escapes from the repository")
	errLinks    = errors.New("too many levels of symbolic links")
	errTooLarge = errors.New("file is larger than 256 MiB")
)

// Open opens a file or directory.
func (f *FS) Open(name string) (fs.File, error) {
	n, err := f.find(name, true)
	if err != nil {
		return nil, err
	}
	if n.IsDir() {
		return &directory{info: n, unread: slices.Clone(n.children)}, nil
	}
	data, err := n.content()
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	n.size = int64(len(data))
	return &file{Reader: bytes.NewReader(data), info: n}, nil
}

// ReadFile returns the content of a file without copying it.
func (f *FS) ReadFile(name string) ([]byte, error) {
	n, err := f.find(name, true)
	if err != nil {
		return nil, err
	}
	if n.IsDir() {
		return nil, &fs.PathError{Op: "read", Path: n.name, Err: fs.ErrInvalid}
	}
	data, err := n.content()
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	return data, nil
}

// Stat describes a file without reading it.
func (f *FS) Stat(name string) (fs.FileInfo, error) { return f.stat(name, true) }

// Lstat is Stat without following a final link.
func (f *FS) Lstat(name string) (fs.FileInfo, error) { return f.stat(name, false) }

func (f *FS) stat(name string, follow bool) (fs.FileInfo, error) {
	n, err := f.find(name, follow)
	if err != nil {
		return nil, err
	}
	return n, nil
}

// ReadLink returns the target of a symbolic link.
func (f *FS) ReadLink(name string) (string, error) {
	n, err := f.find(name, false)
	if err != nil {
		return "", err
	}
	if n.mode != fs.ModeSymlink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	target, err := n.content()
	return string(target), err
}

// find returns a copy of a node, under the name that it was asked for.
func (f *FS) find(name string, follow bool) (*node, error) {
	target, err := f.resolve(name, follow)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	n := *f.nodes[target]
	n.name = path.Base(name)
	return &n, nil
}

func (f *FS) resolve(name string, follow bool) (string, error) {
	if !fs.ValidPath(name) {
		return "", fs.ErrInvalid
	}

	at := "."
	links := 0
	for parts := strings.Split(name, "/"); len(parts) > 0; {
		next := path.Join(at, parts[0])
		parts = parts[1:]
		n := f.nodes[next]
		switch {
		case next == "..":
			return "", errEscapes
		case n == nil:
			return "", fs.ErrNotExist
		case n.mode != fs.ModeSymlink || (!follow && len(parts) == 0):
			at = next
			continue
		}

		target, err := n.content()
		switch links++; {
		case err != nil:
			return "", err
		case links > maxLinks:
			return "", errLinks
		case path.IsAbs(string(target)):
			return "", errEscapes
		}

		parts = append(strings.Split(string(target), "/"), parts...)
	}

	return at, nil
}

// node is a file, link or directory. It implements fs.FileInfo.
type node struct {
	name       string
	mode       fs.FileMode
	size       int64
	object     string
	read       func() ([]byte, error)
	children   []fs.DirEntry
	executable bool
}

func (n *node) content() ([]byte, error) {
	if n.size > maxFileSize {
		return nil, errTooLarge
	}
	return n.read()
}

func (n *node) Name() string       { return n.name }
func (n *node) Size() int64        { return n.size }
func (n *node) Mode() fs.FileMode  { return n.mode | 0o555 }
func (n *node) ModTime() time.Time { return time.Time{} }
func (n *node) IsDir() bool        { return n.mode.IsDir() }
func (n *node) Sys() any           { return nil }

type file struct {
	*bytes.Reader
	info *node
}

func (f *file) Stat() (fs.FileInfo, error) { return f.info, nil }
func (f *file) Close() error               { return nil }

type directory struct {
	info   *node
	unread []fs.DirEntry
}

func (d *directory) Stat() (fs.FileInfo, error) { return d.info, nil }
func (d *directory) Close() error               { return nil }

func (d *directory) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: d.info.name, Err: fs.ErrInvalid}
}

func (d *directory) ReadDir(count int) ([]fs.DirEntry, error) {
	if count > 0 && len(d.unread) == 0 {
		return nil, io.EOF
	}
	if count <= 0 || count > len(d.unread) {
		count = len(d.unread)
	}
	entries := d.unread[:count:count]
	d.unread = d.unread[count:]
	return entries, nil
}
