package gitfs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// FS holds the files of one commit. Symbolic links are followed while they stay inside it. It is
// safe for concurrent use.
type FS struct {
	// Commit is the full name of the commit.
	Commit string

	nodes   map[string]*node
	readers []*blobs
	// submodules has the commit of each submodule.
	submodules map[string]string

	// The others are set by OpenBase. Pointers has the names of the files in Git LFS that were read
	// and are not available.
	dir      string
	branch   string
	gaps     []uncloned.Gap
	pointers sync.Map
	checkout checkout
}

// Open reads a revision of the repository at dir, which may be bare. A submodule has its files if
// its checkout has the recorded commit, and is empty otherwise. The files can be read until Close
// is called or the context ends.
func Open(ctx context.Context, dir, revision string) (*FS, error) {
	commit, err := Resolve(ctx, dir, revision)
	if err != nil {
		return nil, err
	}
	f := &FS{
		Commit:     commit,
		nodes:      map[string]*node{".": {name: ".", mode: fs.ModeDir}},
		submodules: map[string]string{},
	}
	if err := f.addCommit(ctx, dir, commit, "."); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Close ends the Git processes. It returns an error if any file could not be read from Git.
func (f *FS) Close() error {
	errs := make([]error, len(f.readers))
	for i, r := range f.readers {
		errs[i] = r.close()
	}
	return errors.Join(errs...)
}

const incomplete = "if this is a partial clone, clone again without --filter"

func (f *FS) addCommit(ctx context.Context, dir, commit, prefix string) error {
	listing, err := output(ctx, dir, "ls-tree", "-r", "-z", "--long", "--full-tree", commit)
	if err != nil {
		return fmt.Errorf("%w; %s", err, incomplete)
	}

	reader, err := startBlobs(ctx, dir)
	if err != nil {
		return err
	}

	f.readers = append(f.readers, reader)
	for line := range strings.SplitSeq(listing, "\x00") {
		header, name, _ := strings.Cut(line, "\t")
		fields := strings.Fields(header) // mode, type, object, size
		if len(fields) != 4 || name == "." || !fs.ValidPath(name) {
			continue
		}
		if fields[1] != "commit" {
			f.add(path.Join(prefix, name), reader.node(fields[0], fields[2], fields[3]))
		} else if err := f.addSubmodule(ctx, filepath.Join(dir, name), fields[2], path.Join(prefix, name)); err != nil {
			return err
		}
	}

	return nil
}

const executableMode = "100755"

func (b *blobs) node(mode, id, size string) *node {
	n := &node{object: id, executable: mode == executableMode}
	if mode == "120000" {
		n.mode = fs.ModeSymlink
	}
	var err error
	if n.size, err = strconv.ParseInt(size, 10, 64); err != nil {
		n.size = 0 // The object is missing, which matters only if it is read.
	}
	n.read = func() ([]byte, error) { return b.read(id, n.size) }
	return n
}

func (f *FS) addSubmodule(ctx context.Context, dir, commit, prefix string) error {
	f.add(prefix, &node{mode: fs.ModeDir})
	f.submodules[prefix] = commit
	if !hasCommit(ctx, dir, commit) {
		return nil
	}
	return f.addCommit(ctx, dir, commit, prefix)
}

func hasCommit(ctx context.Context, dir, commit string) bool {
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return false
	}
	if _, err := os.Lstat(filepath.Join(dir, ".git")); err != nil {
		return false
	}
	_, err := Resolve(ctx, dir, commit)
	return err == nil
}

// add adds a node and its missing parents, unless the name is taken.
func (f *FS) add(name string, n *node) {
	if f.nodes[name] != nil {
		return
	}
	parent := path.Dir(name)
	f.add(parent, &node{mode: fs.ModeDir})
	n.name, f.nodes[name] = path.Base(name), n
	f.nodes[parent].children = append(f.nodes[parent].children, fs.FileInfoToDirEntry(n))
}
