package remote

import (
	"path"
	"slices"
	"strings"
)

// ReadElsewhere reports whether the resources that cannot read a path look for it in another repository, so that an edit of the
// checkout does not reach them. An unknown address may be the checkout's under another host or owner. It is not if it has another
// name, and the files know the checkout by its own address.
func (r *Resolver) ReadElsewhere(name string) bool {
	r.listed.Do(func() {
		if r.Uses != nil {
			r.uses = r.Uses()
		}
	})
	knowsOwn, elsewhere := false, false
	for _, use := range r.uses {
		switch {
		case r.Own.isOf(use.URL):
			knowsOwn = true
		case use.FixedPath() != fixedPart(name):
		case r.mayBeOwnUnderAnotherAddress(use.URL):
			return false
		default:
			elsewhere = true
		}
	}
	return knowsOwn && elsewhere
}

func (r *Resolver) mayBeOwnUnderAnotherAddress(url string) bool {
	key := Key(url)
	if key == "" || !strings.Contains(url, ":") || strings.ContainsAny(url, "{$") {
		return true
	}
	return slices.ContainsFunc(r.Own.URLs, func(own string) bool { return path.Base(Key(own)) == path.Base(key) })
}

// IsOther reports whether an address has another name than the checkout's remote, and is not taken for the checkout either.
func (r *Resolver) IsOther(url string) bool {
	found, _ := r.checkout(url)
	return len(r.Own.URLs) > 0 && !r.mayBeOwnUnderAnotherAddress(url) && found != &r.Own
}
