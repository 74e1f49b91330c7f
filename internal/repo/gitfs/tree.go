package gitfs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// These are the modes that Git prints for the entries of a tree or of the index.
const (
	modeExecutable = "100755"
	modeSymlink    = "120000"
	modeSubmodule  = "160000"
)

// FS is a read-only file system with the files of one commit. It lists all paths up front and reads their contents
// on demand. It follows symbolic links that stay inside the commit, and is safe for concurrent use.
type FS struct {
	// Commit is the full hash of the commit.
	Commit string

	// nodes holds every file, link and directory by path.
	nodes map[string]*node
	// readers has one Git process for the repository, and one for each available submodule.
	readers []*blobReader
	// submodules holds the commit of each submodule by path.
	submodules map[string]string

	// The remaining fields are only used after OpenBase, which prepares a comparison with a work tree.

	// dir is the directory of the work tree.
	dir string
	// checkout holds the files of the work tree and their staged state.
	checkout checkout
	// branch is the branch that was given to OpenBase, if any.
	branch string
	// gaps are the changed submodules and sparse files that cannot be compared.
	gaps []uncloned.Gap
	// missingLFSFiles is the set of paths that were read and whose Git LFS content is not available.
	missingLFSFiles sync.Map
}

// Open opens a revision of the repository at dir, which may be bare.
// The files can be read until Close is called or the context ends.
func Open(ctx context.Context, dir, revision string) (*FS, error) {
	commit, err := Resolve(ctx, dir, revision)
	if err != nil {
		return nil, err
	}

	files := &FS{
		Commit:     commit,
		nodes:      map[string]*node{".": {name: ".", mode: fs.ModeDir}},
		submodules: map[string]string{},
	}
	if err := files.addCommit(ctx, dir, commit, "."); err != nil {
		return nil, errors.Join(err, files.Close())
	}

	return files, nil
}

// ID returns the full hash of the commit.
func (f *FS) ID() string {
	return f.Commit
}

// Close ends the Git processes. It returns an error if any file could not be read from Git.
func (f *FS) Close() error {
	errs := make([]error, len(f.readers))
	for i, reader := range f.readers {
		errs[i] = reader.close()
	}

	return errors.Join(errs...)
}

// addCommit adds the files of a commit of the repository at dir below mountPath.
func (f *FS) addCommit(ctx context.Context, dir, commit, mountPath string) error {
	listing, err := runGit(ctx, dir, "ls-tree", "-r", "-z", "--long", "--full-tree", commit)
	if err != nil {
		return fmt.Errorf("%w; %s", err, partialCloneAdvice)
	}

	reader, err := startBlobReader(ctx, dir)
	if err != nil {
		return err
	}
	f.readers = append(f.readers, reader)

	for line := range strings.SplitSeq(listing, "\x00") {
		entry, ok := parseTreeEntry(line)
		if !ok {
			continue
		}

		name := path.Join(mountPath, entry.name)
		if !entry.isSubmodule {
			f.addNode(name, newBlobNode(entry, reader))
			continue
		}

		if err := f.addSubmodule(ctx, filepath.Join(dir, entry.name), entry.objectID, name); err != nil {
			return err
		}
	}

	return nil
}

// addSubmodule adds a submodule at mountPath. The folder stays empty if the checkout at dir does not have the commit.
func (f *FS) addSubmodule(ctx context.Context, dir, commit, mountPath string) error {
	f.addNode(mountPath, &node{mode: fs.ModeDir})
	f.submodules[mountPath] = commit

	if !hasCommit(ctx, dir, commit) {
		return nil
	}

	return f.addCommit(ctx, dir, commit, mountPath)
}

// addNode adds a node and its missing parent directories. It does nothing if the path exists.
func (f *FS) addNode(name string, entry *node) {
	if f.nodes[name] != nil {
		return
	}

	f.addNode(path.Dir(name), &node{mode: fs.ModeDir})

	entry.name = path.Base(name)
	f.nodes[name] = entry

	parent := f.nodes[path.Dir(name)]
	parent.children = append(parent.children, fs.FileInfoToDirEntry(entry))
}

// removeNode removes a node and the parent directories that become empty.
func (f *FS) removeNode(name string) {
	if f.nodes[name] == nil || name == "." {
		return
	}

	delete(f.nodes, name)

	parent := f.nodes[path.Dir(name)]
	parent.children = slices.DeleteFunc(parent.children, func(child fs.DirEntry) bool {
		return child.Name() == path.Base(name)
	})
	if len(parent.children) == 0 {
		f.removeNode(path.Dir(name))
	}
}

// treeEntry is a file, link or submodule in the output of "git ls-tree --long".
type treeEntry struct {
	name        string
	mode        string
	objectID    string
	size        int64
	isSubmodule bool
}

// parseTreeEntry parses "MODE TYPE OBJECT SIZE<tab>NAME". It rejects names that are not valid in an fs.FS.
func parseTreeEntry(line string) (treeEntry, bool) {
	const fieldCount = 4

	header, name, _ := strings.Cut(line, "\t")
	fields := strings.Fields(header)
	if len(fields) != fieldCount || name == "." || !fs.ValidPath(name) {
		return treeEntry{}, false
	}

	entry := treeEntry{name: name, mode: fields[0], isSubmodule: fields[1] == "commit", objectID: fields[2]}

	// A submodule has no size. Neither has a missing object, which only matters if it is read.
	if size, err := strconv.ParseInt(fields[3], 10, 64); err == nil {
		entry.size = size
	}

	return entry, true
}

// newBlobNode returns the node of a file or link whose content is read from Git on demand.
func newBlobNode(entry treeEntry, reader *blobReader) *node {
	blob := &node{objectID: entry.objectID, size: entry.size, executable: entry.mode == modeExecutable}
	blob.read = func() ([]byte, error) { return reader.read(blob.objectID, blob.size) }
	if entry.mode == modeSymlink {
		blob.mode = fs.ModeSymlink
	}

	return blob
}

// hasCommit reports whether dir is the root of a checkout that has a commit.
func hasCommit(ctx context.Context, dir, commit string) bool {
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return false
	}

	// Without .git, Git would answer for the repository above dir.
	if _, err := os.Lstat(filepath.Join(dir, ".git")); err != nil {
		return false
	}

	_, err := Resolve(ctx, dir, commit)

	return err == nil
}
