// Package remote finds the files behind a Git URL and revision: in the checkout that is being
// checked, in another checkout, or in a clone. It starts no process itself.
package remote

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
)

// Git reads revisions. A ref is a branch, a tag, a commit or a version range over the tags.
type Git interface {
	// Revision reads a ref of the checkout at dir.
	Revision(dir, ref string) (fs.FS, error)
	// Clone reads a ref of a repository. Stale says that it comes from the cache and may have moved since.
	Clone(url, ref string) (files fs.FS, stale bool, err error)
}

var (
	// ErrNotCloned says that a revision is not in the cache and downloads are off.
	ErrNotCloned = errors.New("is not available locally")
	// ErrNoFiles is the answer where no repository is ever read, as in the webhook.
	ErrNoFiles = errors.New("the files of Git repositories are not read here")
	// ErrPinned is ErrNotCloned for a repository whose checkout has another revision.
	ErrPinned = fmt.Errorf("%w", ErrNotCloned)
	// ErrNoRevision says that the repository answered and has no such branch or tag.
	ErrNoRevision = errors.New("does not exist")
)

// Cause groups what is not checked because Open failed.
const Cause = "Git repository not available"

// The cause and the remedy of a path that a tree does not have, although the controller may find it.
const (
	CauseNotCheckedOut = "path not in the checkout"
	RemedyCheckOut     = "check the path, the Git remote and the submodules of the checkout"
)

// Remedy returns what makes a repository available after Open failed.
func Remedy(err error) string {
	if errors.Is(err, ErrNotCloned) {
		return "use --pull, or list a local checkout with that revision under repositories in .portcullis.yaml"
	}
	return "check the access with git ls-remote, or list a local checkout under repositories in .portcullis.yaml"
}

// Tree is one revision of a repository.
type Tree struct {
	Files fs.FS
	// Key and Ref name the revision. Both are empty for the work tree that is being checked.
	Key, Ref string
	// Assumed says that the controller may see other files than these.
	Assumed bool
	// Change is that of the work tree, and nil for any other tree.
	Change *Change
}

// Label returns the name of a file in findings: its path in the work tree, or a URL in the form that Kustomize uses.
func (t Tree) Label(file string) string {
	if t.Key == "" {
		return file
	}
	return strings.TrimSuffix("https://"+t.Key+"//"+file+"?ref="+t.Ref, "?ref=")
}

// Lacks reports whether the controller certainly does not find a path either.
func (t Tree) Lacks(name string) bool {
	_, err := fs.Stat(t.Files, name)
	return errors.Is(err, fs.ErrNotExist) && !t.Assumed && EmptySubmodule(t.Files, name) == ""
}

// EmptySubmodule returns the submodule that holds a path and is not checked out, empty if there is none.
func EmptySubmodule(files fs.FS, name string) string {
	for _, dir := range settings(readText(files, ".gitmodules"), "submodule", "path") {
		dir = path.Clean(dir)
		if !strings.HasPrefix(name+"/", dir+"/") {
			continue
		}
		if entries, _ := fs.ReadDir(files, dir); len(entries) == 0 {
			return dir
		}
	}
	return ""
}

// Resolver opens each revision once. It is safe for concurrent use.
type Resolver struct {
	// Own is the checkout that is being checked.
	Own Checkout
	// Others are the checkouts that the user mapped.
	Others []Checkout
	// Git is nil where only work trees can be read.
	Git Git
	// Uses returns what the files of Own read from repositories. It is seldom needed, and may be nil.
	Uses func() []Use

	opened  sync.Map
	guessed sync.Once
	mayBe   func(key string) bool
	listed  sync.Once
	uses    []Use
}

// Open returns a revision of a repository. The empty URL is the checkout that is being checked, and
// the empty ref the default branch.
func (r *Resolver) Open(url, ref string) (Tree, error) {
	return r.once(url, ref, true)
}

// OpenOther is Open without the guess that a checkout with no remote is the repository.
func (r *Resolver) OpenOther(url, ref string) (Tree, error) { return r.once(url, ref, false) }

func (r *Resolver) once(url, ref string, mayGuess bool) (Tree, error) {
	if url == "" {
		return Tree{Files: r.Own.Files, Assumed: r.Own.Sparse, Change: r.Own.Change}, nil
	}
	type request struct {
		key, ref string
		mayGuess bool
	}
	once, _ := r.opened.LoadOrStore(request{Key(url), ref, mayGuess}, sync.OnceValues(func() (Tree, error) {
		return r.open(url, ref, mayGuess)
	}))
	open, _ := once.(func() (Tree, error))
	return open()
}

func (r *Resolver) open(url, ref string, mayGuess bool) (Tree, error) {
	tree := Tree{Key: cmp.Or(Key(url), "(local path)"), Ref: shortRef(ref)}
	checkout, guessed := r.checkout(url)
	switch {
	case checkout == nil || (guessed && !mayGuess):
	case checkout == &r.Own && checkout.follows(ref):
		return Tree{Files: checkout.Files, Assumed: guessed || checkout.Sparse, Change: checkout.Change}, nil
	case checkout != &r.Own && (checkout.follows(ref) || checkout.Dir == ""):
		tree.Files, tree.Assumed = checkout.Files, checkout.Sparse || !checkout.follows(ref)
		return tree, nil
	case r.Git != nil && checkout.Dir != "":
		if files, err := r.Git.Revision(checkout.Dir, ref); err == nil {
			tree.Files = files
			tree.Assumed = guessed
			return tree, nil
		}
	}

	err := ErrNotCloned
	if r.Git != nil {
		tree.Files, tree.Assumed, err = r.Git.Clone(url, ref)
	}
	if checkout != nil && errors.Is(err, ErrNotCloned) {
		err = ErrPinned
	}

	switch {
	case err == nil:
		return tree, nil
	case ref == "" || ref == "HEAD":
		return Tree{}, fmt.Errorf("repository %s %w", tree.Key, err)
	}

	return Tree{}, fmt.Errorf("revision %q of %s %w", tree.Ref, tree.Key, err)
}

// checkout returns the checkout of a repository. For one without a remote, its files tell which repository it is.
func (r *Resolver) checkout(url string) (found *Checkout, guessed bool) {
	if r.Own.isOf(url) {
		return &r.Own, false
	}
	if other := r.other(url); other != nil {
		return other, false
	}
	if slices.ContainsFunc(r.Own.URLs, func(own string) bool { return Key(own) != "" }) {
		return nil, false
	}

	r.guessed.Do(func() { r.mayBe = r.guess() })
	if key := Key(url); key != "" && !r.mayBe(key) {
		return nil, false
	}

	return &r.Own, true
}

// other returns the checkout that the user mapped a repository to, nil for none.
func (r *Resolver) other(url string) *Checkout {
	for i := range r.Others {
		if r.Others[i].isOf(url) {
			return &r.Others[i]
		}
	}
	return nil
}

// MayBe reports whether a URL is taken for that of the checkout that is being checked. It opens nothing.
func (r *Resolver) MayBe(url string) bool {
	found, _ := r.checkout(url)
	return found == &r.Own
}

// Is reports whether a URL is certainly that of the checkout that is being checked.
func (r *Resolver) Is(url string) bool {
	found, guessed := r.checkout(url)
	return found == &r.Own && !guessed
}
