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

// This file implements the io/fs interfaces for FS, on top of the nodes that were listed from a Git commit.

const (
	// maxLinks limits the symbolic links that one path may pass through, which stops a cycle of links.
	maxLinks = 20
	// maxFileSize limits the size of a file, because its whole content is read into memory.
	maxFileSize = 256 << 20
	// readOnlyPermissions are reported for every file and directory.
	readOnlyPermissions = 0o555
)

var (
	errEscapes      = errors.New("path escapes from the repository")
	errTooManyLinks = errors.New("too many levels of symbolic links")
	errTooLarge     = errors.New("file is larger than 256 MiB")
)

// linkMode selects whether a lookup follows a symbolic link in the last segment of a path.
type linkMode int

const (
	followLastLink linkMode = iota
	keepLastLink
)

// Open implements fs.FS. It reads the whole content of a file at once.
func (f *FS) Open(name string) (fs.File, error) {
	entry, err := f.lookup(name, followLastLink)
	if err != nil {
		return nil, err
	}
	if entry.IsDir() {
		return &directory{info: entry, unread: slices.Clone(entry.children)}, nil
	}

	data, err := entry.readContent()
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}

	// The content may differ in size from the blob, as with Git LFS or converted line endings.
	entry.size = int64(len(data))

	return &file{Reader: bytes.NewReader(data), info: entry}, nil
}

// ReadFile implements fs.ReadFileFS. It returns the content without copying it.
func (f *FS) ReadFile(name string) ([]byte, error) {
	entry, err := f.lookup(name, followLastLink)
	if err != nil {
		return nil, err
	}
	if entry.IsDir() {
		return nil, &fs.PathError{Op: "read", Path: entry.name, Err: fs.ErrInvalid}
	}

	data, err := entry.readContent()
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}

	return data, nil
}

// Stat implements fs.StatFS. It describes a file without reading its content.
func (f *FS) Stat(name string) (fs.FileInfo, error) {
	return f.stat(name, followLastLink)
}

// Lstat is like Stat, but describes a symbolic link itself instead of its target.
func (f *FS) Lstat(name string) (fs.FileInfo, error) {
	return f.stat(name, keepLastLink)
}

// ReadLink returns the target of a symbolic link, which Git stores as the content of the link.
func (f *FS) ReadLink(name string) (string, error) {
	entry, err := f.lookup(name, keepLastLink)
	if err != nil {
		return "", err
	}
	if entry.mode != fs.ModeSymlink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}

	target, err := entry.readContent()

	return string(target), err
}

func (f *FS) stat(name string, mode linkMode) (fs.FileInfo, error) {
	entry, err := f.lookup(name, mode)
	if err != nil {
		return nil, err
	}

	return entry, nil
}

// lookup returns a copy of the node at a path. The copy keeps the requested name, even if a link led to the node.
func (f *FS) lookup(name string, mode linkMode) (*node, error) {
	resolved, err := f.resolveLinks(name, mode)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}

	entry := *f.nodes[resolved]
	entry.name = path.Base(name)

	return &entry, nil
}

// resolveLinks replaces the symbolic links in a path by their targets, and returns the path of an existing node.
// It fails if a link leads out of the repository.
func (f *FS) resolveLinks(name string, mode linkMode) (string, error) {
	if !fs.ValidPath(name) {
		return "", fs.ErrInvalid
	}

	resolved := "."
	remaining := strings.Split(name, "/")
	linksFollowed := 0

	for len(remaining) > 0 {
		next := path.Join(resolved, remaining[0])
		remaining = remaining[1:]
		if next == ".." {
			return "", errEscapes
		}

		entry := f.nodes[next]
		if entry == nil {
			return "", fs.ErrNotExist
		}

		keepsLink := mode == keepLastLink && len(remaining) == 0
		if entry.mode != fs.ModeSymlink || keepsLink {
			resolved = next
			continue
		}

		target, err := entry.readContent()
		if err != nil {
			return "", err
		}

		linksFollowed++
		if linksFollowed > maxLinks {
			return "", errTooManyLinks
		}
		if path.IsAbs(string(target)) {
			return "", errEscapes
		}

		remaining = append(strings.Split(string(target), "/"), remaining...)
	}

	return resolved, nil
}

// readFunc reads the content of one file on demand.
type readFunc func() ([]byte, error)

// node is a file, link or directory of the commit. It implements fs.FileInfo.
type node struct {
	name string
	// mode has only the type bits.
	mode fs.FileMode
	size int64
	// objectID names the Git blob. It is empty for a directory and for an untracked file of the work tree.
	objectID string
	// read is nil for a directory.
	read readFunc
	// children are the entries of a directory.
	children []fs.DirEntry
	// executable is true if the commit marks the file as executable.
	executable bool
}

func (n *node) readContent() ([]byte, error) {
	if n.size > maxFileSize {
		return nil, errTooLarge
	}

	return n.read()
}

func (n *node) Name() string       { return n.name }
func (n *node) Size() int64        { return n.size }
func (n *node) Mode() fs.FileMode  { return n.mode | readOnlyPermissions }
func (n *node) ModTime() time.Time { return time.Time{} }
func (n *node) IsDir() bool        { return n.mode.IsDir() }
func (n *node) Sys() any           { return nil }

// file is an open regular file. It implements fs.File.
type file struct {
	*bytes.Reader
	info *node
}

func (f *file) Stat() (fs.FileInfo, error) { return f.info, nil }
func (f *file) Close() error               { return nil }

// directory is an open directory. It implements fs.ReadDirFile.
type directory struct {
	info *node
	// unread are the entries that ReadDir has not returned yet.
	unread []fs.DirEntry
}

func (d *directory) Stat() (fs.FileInfo, error) { return d.info, nil }
func (d *directory) Close() error               { return nil }

func (d *directory) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: d.info.name, Err: fs.ErrInvalid}
}

// ReadDir returns up to count further entries, or all remaining entries if count is not positive.
func (d *directory) ReadDir(count int) ([]fs.DirEntry, error) {
	if count > 0 && len(d.unread) == 0 {
		return nil, io.EOF
	}
	if count <= 0 || count > len(d.unread) {
		count = len(d.unread)
	}

	entries := slices.Clip(d.unread[:count])
	d.unread = d.unread[count:]

	return entries, nil
}
