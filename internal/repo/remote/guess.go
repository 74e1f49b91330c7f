package remote

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// Use is a file or folder that a Flux or Argo CD resource reads from a Git repository.
type Use struct {
	// URL is the address of the repository, as the resource writes it.
	URL string
	// Path is relative to the root of the repository. It may have glob patterns, parameters and variables.
	Path string
}

// FixedPath returns the part of the path that is known literally, such as apps for apps/*/prod.
func (u Use) FixedPath() string {
	return literalPrefix(u.Path)
}

// candidate is a repository that the manifests read from, with the evidence that it is the checkout itself.
type candidate struct {
	// localPaths are the paths that are read from the repository and exist in the checkout. Only their number
	// counts, because a private companion repository often repeats any part of the layout.
	localPaths map[string]bool
	// isRootRead is true if a resource reads the root folder. That is weak evidence, as every repository has one.
	isRootRead bool
}

// guessOwnRepository guesses which repository a checkout without a remote belongs to. It returns a function that
// reports whether a repository's Key fits the guess. At most one of the repositories in the manifests fits.
func (r *Resolver) guessOwnRepository() func(key string) bool {
	candidates := r.findCandidates()
	score := func(key string) int { return len(candidates[key].localPaths) }
	ranked := slices.SortedFunc(maps.Keys(candidates), func(a, b string) int {
		return cmp.Compare(score(b), score(a))
	})

	// The repository with the most paths in the checkout wins. A tie has no winner.
	if len(ranked) > 0 && score(ranked[0]) > 0 {
		best := ranked[0]
		isTie := len(ranked) > 1 && score(ranked[1]) == score(best)

		return func(key string) bool { return !isTie && key == best }
	}

	// No path exists in the checkout. Among several candidates, keep those whose root folder is read.
	if len(ranked) > 1 {
		ranked = slices.DeleteFunc(ranked, func(key string) bool { return !candidates[key].isRootRead })
	}

	return func(key string) bool {
		// Without evidence, the checkout may also be a repository that only a chart or a patch names.
		if _, isCandidate := candidates[key]; !isCandidate {
			return true
		}

		return len(ranked) == 1 && ranked[0] == key
	}
}

// findCandidates returns the repositories that the manifests read from, by Key.
// It leaves out the repositories that the user has mapped to other checkouts.
func (r *Resolver) findCandidates() map[string]candidate {
	candidates := map[string]candidate{}
	for _, use := range r.listUses() {
		if !isLiteralRemoteURL(use.URL) || r.findMappedCheckout(use.URL) != nil {
			continue
		}

		key := Key(use.URL)
		repository, known := candidates[key]
		if !known {
			repository.localPaths = map[string]bool{}
		}

		name := use.FixedPath()
		if name == "." {
			repository.isRootRead = true
		} else if _, err := fs.Stat(r.Own.Files, name); err == nil {
			repository.localPaths[name] = true
		}

		candidates[key] = repository
	}

	return candidates
}

// listUses returns the cached result of r.Uses, which searches the whole repository.
func (r *Resolver) listUses() []Use {
	r.usesOnce.Do(func() {
		if r.Uses != nil {
			r.uses = r.Uses()
		}
	})

	return r.uses
}

// literalPrefix cuts a path before its first segment with a glob pattern, a parameter or a variable.
// The result is clean and relative to the root of the repository, which is ".".
func literalPrefix(name string) string {
	if i := strings.IndexAny(name, "*?[{$"); i >= 0 {
		name, _ = path.Split(name[:i])
	}

	return path.Join(".", path.Clean("/"+name))
}
