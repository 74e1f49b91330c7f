package remote

import (
	"path"
	"slices"
	"strings"
)

// ReadElsewhere reports whether the resources that cannot read a path look for it in another
// repository, so that an edit of the checkout does not reach them. An unknown address may be the
// checkout's under another host or owner. It is not if it has another name, and the files know the
// checkout by its own address.
func (r *Resolver) ReadElsewhere(name string) bool {
	if !r.knowsOwnAddress() {
		return false
	}

	elsewhere := false
	for _, use := range r.listUses() {
		switch {
		case r.Own.isOf(use.URL):
		case use.FixedPath() != fixedPart(name):
		case r.mayBeOwnUnderAnotherAddress(use.URL):
			return false
		default:
			elsewhere = true
		}
	}

	return elsewhere
}

// IsElsewhere is IsOther, but also requires that the files know the checkout by its own address, as
// they do not in a renamed fork. Without a remote, another address must be taken for the checkout,
// which must have none of the paths that are read from this address.
func (r *Resolver) IsElsewhere(url string) bool {
	if r.knowsOwnAddress() {
		return r.IsOther(url)
	}
	isGuessed := slices.ContainsFunc(r.listUses(), func(use Use) bool { return r.MayBe(use.URL) })
	if !isGuessed || r.MayBe(url) || r.mayBeOwnUnderAnotherAddress(url) {
		return false
	}
	ofURL, isUsed := r.evidence()[Key(url)]
	return isUsed && len(ofURL.found) == 0
}

func (r *Resolver) knowsOwnAddress() bool {
	return slices.ContainsFunc(r.listUses(), func(use Use) bool { return r.Own.isOf(use.URL) })
}

// listUses calls Uses once.
func (r *Resolver) listUses() []Use {
	r.listed.Do(func() {
		if r.Uses != nil {
			r.uses = r.Uses()
		}
	})
	return r.uses
}

func (r *Resolver) mayBeOwnUnderAnotherAddress(url string) bool {
	key := Key(url)
	if key == "" || !strings.Contains(url, ":") || strings.ContainsAny(url, "{$") {
		return true
	}
	return slices.ContainsFunc(r.Own.URLs, func(own string) bool { return path.Base(Key(own)) == path.Base(key) })
}

// IsOther reports whether an address has another name than the checkout's remote, and is not taken
// for the checkout either.
func (r *Resolver) IsOther(url string) bool {
	found, _ := r.checkout(url)
	return len(r.Own.URLs) > 0 && !r.mayBeOwnUnderAnotherAddress(url) && found != &r.Own
}
