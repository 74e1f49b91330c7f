package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Secrets returns what masks the output about some entries: it knows the credentials of their
// repositories, and of the values and rendered objects of their releases. Values that a release
// reads from a Secret come on top; see SecretValues.
func Secrets(entries ...*Entry) values.Redactor {
	var releases values.Credentials
	sources := []*values.Credentials{&releases}
	seen := map[*Entry]bool{}
	for _, e := range entries {
		if written := e.snapshot.Credentials(); e.snapshot != nil && !slices.Contains(sources, written) {
			sources = append(sources, written)
		}

		for at := e; at != nil && !seen[at]; at = at.Parent {
			seen[at] = true
			if at.Release == nil {
				continue
			}
			releases.AddNames(at.Release.Key.Name, at.Release.Key.Namespace)
			releases.AddValues(at.Release.Effective)
			for _, u := range at.Release.objects() {
				releases.Add(u.Object)
			}
		}
	}

	return values.NewRedactor(sources...)
}

// objects returns the rendered objects, or after the checks those that were kept for masking.
func (r *Release) objects() []*unstructured.Unstructured {
	if r.Rendered != nil {
		return r.Rendered.WithHooks()
	}
	return r.keptForMasking
}

// SecretValues returns all that the releases of some entries, and those that render them, read from
// Secrets. Most of it is no credential, so it is masked only in what these releases lead to.
func SecretValues(entries ...*Entry) *values.Credentials {
	var c values.Credentials
	for _, e := range entries {
		for at := e; at != nil; at = at.Parent {
			if at.Release != nil {
				c.AddSecretLayers(at.Release.Effective)
			}
		}
	}
	return &c
}

// Secrets masks the credentials of the entry's repository, and the values that Flux substitutes from Secrets.
func (e *Entry) Secrets() values.Redactor {
	if e == nil {
		return values.Redactor{}
	}
	return e.snapshot.Secrets()
}

// CredentialSearches is the kind of result under which a memo.Cache counts the values that were
// searched for credentials.
const CredentialSearches = "credentials of values"

// secretsOfValues knows those of the releases of some entries and of the releases above them, but
// not the names of their objects.
func secretsOfValues(entries []*Entry) values.Redactor {
	var all values.Credentials
	included := map[*values.Credentials]bool{}
	for _, e := range entries {
		if own := e.credentialsOfValues(); own != nil && !included[own] {
			included[own] = true
			all.Include(own)
		}
	}
	return values.NewRedactor(&all)
}

// credentialsOfValues is nil for an entry that neither is a release nor comes from one.
func (e *Entry) credentialsOfValues() *values.Credentials {
	var all []values.Effective
	var inputs []any
	for at := e; at != nil; at = at.Parent {
		if at.Release != nil {
			all, inputs = append(all, at.Release.Effective), append(inputs, at.Release.Effective.CredentialInputs())
		}
	}

	if len(all) == 0 {
		return nil
	}

	return memo.Shared(e.snapshot.Memo(), CredentialSearches, memo.Sum(inputs...), func() (*values.Credentials, bool) {
		own := SecretValues(e)
		for _, effective := range all {
			own.AddValues(effective)
		}
		return own, true
	})
}
