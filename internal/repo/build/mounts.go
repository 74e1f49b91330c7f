package build

import (
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// mountPrefix starts the name of each mount point. Git never tracks a file below .git, so no real path collides.
const mountPrefix = ".git/tree-"

// mountedPath matches a path below a mount point within a message, such as .git/tree-0/apps/web.yaml.
var mountedPath = regexp.MustCompile(regexp.QuoteMeta(mountPrefix) + `[\w./-]+`)

// mounts is one file system for the checked repository and for the other repositories and revisions that it
// refers to. The checked repository is at the top, and the others appear at .git/tree-0, .git/tree-1 and so on.
// That lets a build treat a remote base like any other folder.
type mounts struct {
	// checkout holds the files of the checked repository.
	checkout fs.FS
	// resolver finds the files behind a Git URL.
	resolver *remote.Resolver
	// trees are the mounted revisions, indexed by the number of their mount point.
	trees []mountedTree
}

// mountedTree is a revision of a repository, with the URL and the Git ref by which it was first requested.
type mountedTree struct {
	remote.Tree

	url string
	ref string
}

// mount makes a tree readable and returns its mount point, which is "." for the checked repository.
func (m *mounts) mount(tree remote.Tree, url, ref string) string {
	if tree.Key == "" {
		return "."
	}

	for i, mounted := range m.trees {
		if mounted.Key == tree.Key && mounted.Ref == tree.Ref {
			return mountPrefix + strconv.Itoa(i)
		}
	}

	m.trees = append(m.trees, mountedTree{Tree: tree, url: url, ref: ref})
	return mountPrefix + strconv.Itoa(len(m.trees)-1)
}

// mountOf returns the mount point that a path lies in, which is "." for the checked repository.
func mountOf(name string) string {
	rest, found := strings.CutPrefix(name, mountPrefix)
	if !found {
		return "."
	}

	number, _, _ := strings.Cut(rest, "/")
	return mountPrefix + number
}

// split returns the tree that holds a path, and the path within that tree.
func (m *mounts) split(name string) (tree mountedTree, pathInTree string) {
	mountPoint := mountOf(name)
	number, err := strconv.Atoi(strings.TrimPrefix(mountPoint, mountPrefix))
	isMounted := err == nil && number >= 0 && number < len(m.trees)
	if isMounted {
		return m.trees[number], path.Join(".", name[len(mountPoint):])
	}

	// A controller may see files that a sparse checkout does not have.
	return mountedTree{Files: m.checkout, Assumed: m.resolver.Own.Sparse}, name
}

// label returns the name of a path in findings. A mounted file is shown with its repository,
// as in https://example.com/acme/other//apps/web.yaml?ref=main.
func (m *mounts) label(name string) string {
	tree, pathInTree := m.split(name)
	return tree.Label(pathInTree)
}

// relabel replaces the mounted paths in each text with their labels.
func (m *mounts) relabel(texts ...*string) {
	for _, text := range texts {
		if strings.Contains(*text, mountPrefix) {
			*text = mountedPath.ReplaceAllStringFunc(*text, m.label)
		}
	}
}

// Open implements fs.FS.
func (m *mounts) Open(name string) (fs.File, error) {
	tree, pathInTree := m.split(name)
	return tree.Files.Open(pathInTree) //nolint:wrapcheck // File system errors pass through unchanged.
}

// Stat implements fs.StatFS.
func (m *mounts) Stat(name string) (fs.FileInfo, error) {
	tree, pathInTree := m.split(name)
	return fs.Stat(tree.Files, pathInTree) //nolint:wrapcheck // File system errors pass through unchanged.
}

// ReadDir implements fs.ReadDirFS.
func (m *mounts) ReadDir(name string) ([]fs.DirEntry, error) {
	tree, pathInTree := m.split(name)
	return fs.ReadDir(tree.Files, pathInTree) //nolint:wrapcheck // File system errors pass through unchanged.
}

// ReadFile implements fs.ReadFileFS.
func (m *mounts) ReadFile(name string) ([]byte, error) {
	tree, pathInTree := m.split(name)
	return fs.ReadFile(tree.Files, pathInTree) //nolint:wrapcheck // File system errors pass through unchanged.
}
