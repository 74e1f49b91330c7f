package build

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// mountPrefix starts the folders at which other repositories and revisions appear. No tracked file has such a path.
const mountPrefix = ".git/tree-"

// mounts is the checked repository with the others that its builds refer to.
type mounts struct {
	own      fs.FS
	resolver *remote.Resolver
	trees    []mounted
}

type mounted struct {
	remote.Tree

	url, ref string
}

// mount returns the folder at which a tree can be read.
func (m *mounts) mount(tree remote.Tree, url, ref string) string {
	if tree.Key == "" {
		return "."
	}
	i := slices.IndexFunc(m.trees, func(t mounted) bool { return t.Key == tree.Key && t.Ref == tree.Ref })
	if i < 0 {
		i, m.trees = len(m.trees), append(m.trees, mounted{tree, url, ref})
	}
	return mountPrefix + index(i)
}

// mountOf returns the root of the repository that a path lies in.
func mountOf(name string) string {
	rest, found := strings.CutPrefix(name, mountPrefix)
	if !found {
		return "."
	}
	number, _, _ := strings.Cut(rest, "/")
	return mountPrefix + number
}

// split returns the tree that holds a path, and the path in it.
func (m *mounts) split(name string) (mounted, string) {
	root := mountOf(name)
	if i, err := strconv.Atoi(strings.TrimPrefix(root, mountPrefix)); err == nil && i >= 0 && i < len(m.trees) {
		return m.trees[i], path.Join(".", name[len(root):])
	}
	return mounted{Tree: remote.Tree{Files: m.own, Assumed: m.resolver.Own.Sparse}}, name
}

// label returns the name of a path in findings.
func (m *mounts) label(name string) string {
	tree, inner := m.split(name)
	return tree.Label(inner)
}

// relabel applies label to the paths in some messages.
func (m *mounts) relabel(texts ...*string) {
	for _, text := range texts {
		if strings.Contains(*text, mountPrefix) {
			*text = regexp.MustCompile(regexp.QuoteMeta(mountPrefix)+`[\w./-]+`).ReplaceAllStringFunc(*text, m.label)
		}
	}
}

func (m *mounts) Open(name string) (fs.File, error) {
	tree, inner := m.split(name)
	return tree.Files.Open(inner) //nolint:wrapcheck // a file system returns the error of the one below it
}

func (m *mounts) Stat(name string) (fs.FileInfo, error) {
	tree, inner := m.split(name)
	return fs.Stat(tree.Files, inner) //nolint:wrapcheck // as in Open
}

func (m *mounts) ReadDir(name string) ([]fs.DirEntry, error) {
	tree, inner := m.split(name)
	return fs.ReadDir(tree.Files, inner) //nolint:wrapcheck // as in Open
}

func (m *mounts) ReadFile(name string) ([]byte, error) {
	tree, inner := m.split(name)
	return fs.ReadFile(tree.Files, inner) //nolint:wrapcheck // as in Open
}
