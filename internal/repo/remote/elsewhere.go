package remote

import (
	"path"
	"slices"
	"strings"
)

// A URL that matches no remote of the checkout may still name the same repository, such as a mirror on another host.
// The functions in this file rule that out, so that an edit of the checkout cannot affect a resource with that URL.

// IsOther reports whether a URL names another repository than the checkout, judging by the repository's name.
// For a checkout of acme/fleet, it is true for acme/charts and false for mirror/fleet.
// It is always false if the checkout has no remote.
func (r *Resolver) IsOther(url string) bool {
	return !r.MayBe(url) && len(r.Own.URLs) > 0 && !r.mayBeAliasOfOwn(url)
}

// IsElsewhere reports whether the manifests confirm that a URL names another repository than the checkout.
// IsOther alone is wrong in a renamed fork, whose manifests still use the URL of the original.
func (r *Resolver) IsElsewhere(url string) bool {
	if r.isOwnURLUsed() {
		return r.IsOther(url)
	}

	// A checkout without a remote must have been matched to a different URL of its manifests.
	hasGuessedURL := slices.ContainsFunc(r.listUses(), func(use Use) bool { return r.MayBe(use.URL) })
	if !hasGuessedURL || r.MayBe(url) || r.mayBeAliasOfOwn(url) {
		return false
	}

	// The checkout must also have none of the paths that are read from this URL.
	repository, isUsed := r.findCandidates()[Key(url)]

	return isUsed && len(repository.localPaths) == 0
}

// ReadElsewhere reports whether the resources that read a path from a foreign URL all look for it in another
// repository. It is false if there is no such resource, or if no manifest uses the checkout's own URL.
func (r *Resolver) ReadElsewhere(name string) bool {
	if !r.isOwnURLUsed() {
		return false
	}

	isReadElsewhere := false
	for _, use := range r.listUses() {
		if r.Own.hasRemote(use.URL) || use.FixedPath() != literalPrefix(name) {
			continue
		}
		if r.mayBeAliasOfOwn(use.URL) {
			return false
		}

		isReadElsewhere = true
	}

	return isReadElsewhere
}

// isOwnURLUsed reports whether any manifest refers to the checkout by the URL of one of its remotes.
func (r *Resolver) isOwnURLUsed() bool {
	return slices.ContainsFunc(r.listUses(), func(use Use) bool { return r.Own.hasRemote(use.URL) })
}

// mayBeAliasOfOwn reports whether a URL may name the checkout's repository under another host or owner.
func (r *Resolver) mayBeAliasOfOwn(url string) bool {
	if !isLiteralRemoteURL(url) {
		return true
	}

	repositoryName := path.Base(Key(url))

	return slices.ContainsFunc(r.Own.URLs, func(ownURL string) bool {
		return path.Base(Key(ownURL)) == repositoryName
	})
}

// isLiteralRemoteURL reports whether a URL identifies a repository on a server. It is false for a local path and for
// a URL with a variable or template parameter. A URL without a colon is a placeholder that an overlay replaces.
func isLiteralRemoteURL(url string) bool {
	return Key(url) != "" && strings.Contains(url, ":") && !strings.ContainsAny(url, "{$")
}
