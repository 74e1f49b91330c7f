// Package remote finds the files that a Flux or Argo CD source names by a Git URL and a revision. They may be in the
// checkout that is being checked, in another local checkout, or in a clone. The package starts no process itself.
package remote

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
)

// Git reads revisions that no work tree has. A ref is a branch, a tag, a commit or a version range over the tags.
type Git interface {
	// Revision reads a ref from the history of the checkout at dir.
	Revision(dir, ref string) (fs.FS, error)
	// Clone reads a ref of a remote repository. The files are stale if they are cached and the ref may have moved.
	Clone(url, ref string) (files fs.FS, stale bool, err error)
}

var (
	// ErrNotCloned means that a revision is not in the cache and downloads are off.
	ErrNotCloned = errors.New("is not available locally")
	// ErrNoFiles means that the program never reads repositories, as is the case for the webhook.
	ErrNoFiles = errors.New("the files of Git repositories are not read here")
	// ErrPinned wraps ErrNotCloned for a repository that is checked out at another revision.
	ErrPinned = fmt.Errorf("%w", ErrNotCloned)
	// ErrNoRevision means that the server answered and has no such branch or tag.
	ErrNoRevision = errors.New("does not exist")
)

// Cause is the heading under which a report counts the resources that were not checked because Open failed.
const Cause = "Git repository not available"

// Remedy tells the user how to make a repository available after Open returned err.
func Remedy(err error) string {
	if errors.Is(err, ErrNotCloned) {
		return "use --pull, or list a local checkout with that revision under repositories in .portcullis.yaml"
	}

	return "check the access with git ls-remote, or list a local checkout under repositories in .portcullis.yaml"
}

// Resolver finds the files of a Git URL and ref. It tries a local work tree, then the history of that checkout,
// and then a clone. It caches each result, and is safe for concurrent use.
type Resolver struct {
	// Own is the checkout that is being checked.
	Own Checkout
	// Others are the checkouts that the user has mapped to other repositories.
	Others []Checkout
	// Git reads histories and clones. If it is nil, only work trees can be read.
	Git Git
	// Uses lists the paths that the manifests of Own read from Git. It is called on demand, and may be nil.
	Uses func() []Use

	// opened maps each openRequest to a func() (Tree, error) that opens the revision once.
	opened sync.Map

	// fitsGuess caches the result of guessOwnRepository.
	fitsGuess func(key string) bool
	guessOnce sync.Once

	// uses caches the result of Uses.
	uses     []Use
	usesOnce sync.Once
}

// openRequest identifies a revision to open.
type openRequest struct {
	// key is the Key of the URL, so that all URLs of a repository share one result.
	key string
	ref string
	// allowGuess lets a checkout without a remote stand in for the repository.
	allowGuess bool
}

// Open returns a revision of a repository. An empty URL selects the checkout that is being checked, and an empty
// ref selects the default branch.
func (r *Resolver) Open(url, ref string) (Tree, error) {
	return r.openCached(url, openRequest{key: Key(url), ref: ref, allowGuess: true})
}

// OpenOther is like Open, but never guesses that a checkout without a remote is the requested repository.
func (r *Resolver) OpenOther(url, ref string) (Tree, error) {
	return r.openCached(url, openRequest{key: Key(url), ref: ref})
}

// Is reports whether a URL certainly names the checkout that is being checked.
func (r *Resolver) Is(url string) bool {
	checkout, guessed := r.findCheckout(url)

	return checkout == &r.Own && !guessed
}

// MayBe reports whether a URL is known or guessed to name the checkout that is being checked. It opens no revision.
func (r *Resolver) MayBe(url string) bool {
	checkout, _ := r.findCheckout(url)

	return checkout == &r.Own
}

// openCached opens a revision on the first request. Concurrent callers wait for that result.
func (r *Resolver) openCached(url string, request openRequest) (Tree, error) {
	if url == "" {
		return Tree{Files: r.Own.Files, Assumed: r.Own.Sparse, Change: r.Own.Change}, nil
	}

	cached, _ := r.opened.LoadOrStore(request, sync.OnceValues(func() (Tree, error) {
		return r.open(url, request)
	}))
	openOnce, _ := cached.(func() (Tree, error))

	return openOnce()
}

// open reads a revision from a local checkout if possible, and from a clone otherwise.
func (r *Resolver) open(url string, request openRequest) (Tree, error) {
	checkout, guessed := r.findCheckout(url)
	isAllowed := !guessed || request.allowGuess
	if checkout != nil && isAllowed {
		if tree, found := r.openLocal(checkout, request); found {
			tree.Assumed = tree.Assumed || guessed
			return tree, nil
		}
	}

	files, stale, err := r.clone(url, request.ref)
	if err != nil {
		if checkout != nil && errors.Is(err, ErrNotCloned) {
			err = ErrPinned
		}

		return Tree{}, request.wrapError(err)
	}

	tree := request.newTree(files)
	tree.Assumed = stale

	return tree, nil
}

// openLocal reads a revision from the work tree or the history of a checkout.
func (r *Resolver) openLocal(checkout *Checkout, request openRequest) (Tree, bool) {
	isCheckedOut := checkout.representsRef(request.ref)
	hasHistory := checkout.Dir != ""

	if checkout == &r.Own {
		if isCheckedOut {
			return Tree{Files: checkout.Files, Assumed: checkout.Sparse, Change: checkout.Change}, true
		}
	} else if isCheckedOut || !hasHistory {
		// A mapped folder without a history is assumed to hold any requested revision.
		tree := request.newTree(checkout.Files)
		tree.Assumed = checkout.Sparse || !isCheckedOut

		return tree, true
	}

	if r.Git == nil || !hasHistory {
		return Tree{}, false
	}

	files, err := r.Git.Revision(checkout.Dir, request.ref)
	if err != nil {
		return Tree{}, false // A clone may still have the revision.
	}

	return request.newTree(files), true
}

func (r *Resolver) clone(url, ref string) (files fs.FS, stale bool, err error) {
	if r.Git == nil {
		return nil, false, ErrNotCloned
	}

	return r.Git.Clone(url, ref)
}

// findCheckout returns the local checkout of a repository, or nil if there is none.
// If Own has no remote, its repository is guessed from its manifests.
func (r *Resolver) findCheckout(url string) (checkout *Checkout, guessed bool) {
	if r.Own.hasRemote(url) {
		return &r.Own, false
	}
	if mapped := r.findMappedCheckout(url); mapped != nil {
		return mapped, false
	}

	isOwnRepositoryKnown := slices.ContainsFunc(r.Own.URLs, func(ownURL string) bool { return Key(ownURL) != "" })
	if isOwnRepositoryKnown {
		return nil, false
	}

	r.guessOnce.Do(func() { r.fitsGuess = r.guessOwnRepository() })
	if key := Key(url); key != "" && !r.fitsGuess(key) {
		return nil, false
	}

	return &r.Own, true
}

// findMappedCheckout returns the checkout that the user has mapped a repository to, or nil if there is none.
func (r *Resolver) findMappedCheckout(url string) *Checkout {
	for i := range r.Others {
		if r.Others[i].hasRemote(url) {
			return &r.Others[i]
		}
	}

	return nil
}

func (o openRequest) newTree(files fs.FS) Tree {
	return Tree{Files: files, Key: o.repositoryName(), Ref: shortRef(o.ref)}
}

// wrapError makes a sentence of an error such as "does not exist", with the revision as its subject.
func (o openRequest) wrapError(err error) error {
	if o.ref == "" || o.ref == "HEAD" {
		return fmt.Errorf("repository %s %w", o.repositoryName(), err)
	}

	return fmt.Errorf("revision %q of %s %w", shortRef(o.ref), o.repositoryName(), err)
}

func (o openRequest) repositoryName() string {
	return cmp.Or(o.key, "(local path)")
}
