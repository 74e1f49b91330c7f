package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CredentialSearches is the name under which a memo.Cache stores and counts searches for credentials in chart values.
const CredentialSearches = "credentials of values"

// Secrets returns a redactor for the output about the given entries. It masks the credentials in their repository,
// and in the values and rendered objects of their releases and parent releases.
// To mask every value that a release reads from a Secret, combine it with SecretValues.
func Secrets(entries ...*Entry) values.Redactor {
	var fromReleases values.Credentials
	sources := []*values.Credentials{&fromReleases}

	seen := map[*Entry]bool{}
	for _, entry := range entries {
		if entry.snapshot != nil {
			fromFiles := entry.snapshot.Credentials()
			if !slices.Contains(sources, fromFiles) {
				sources = append(sources, fromFiles)
			}
		}

		for current := entry; current != nil && !seen[current]; current = current.Parent {
			seen[current] = true
			if current.Release != nil {
				current.Release.addCredentialsTo(&fromReleases)
			}
		}
	}

	return values.NewRedactor(sources...)
}

// SecretValues returns all values that the entries' releases and parent releases read from Secrets.
// Most such values are not credentials, so they are masked only in the output about these releases.
func SecretValues(entries ...*Entry) *values.Credentials {
	var credentials values.Credentials
	for _, entry := range entries {
		for current := entry; current != nil; current = current.Parent {
			if current.Release != nil {
				credentials.AddSecretLayers(current.Release.Effective)
			}
		}
	}

	return &credentials
}

// Secrets returns a redactor for the credentials in the entry's repository, and for the values that Flux
// substitutes from Secrets. The receiver may be nil.
func (e *Entry) Secrets() values.Redactor {
	if e == nil {
		return values.Redactor{}
	}

	return e.snapshot.Secrets()
}

// IsSecretFile reports whether Git encrypts a file that a finding of the entry points into.
func (e *Entry) IsSecretFile(file string) bool { return e.snapshot.IsSecretFile(file) }

// addCredentialsTo collects the credentials in the values and the rendered objects of the release.
func (r *Release) addCredentialsTo(credentials *values.Credentials) {
	// The names are registered so that they are not mistaken for secrets.
	credentials.AddNames(r.Key.Name, r.Key.Namespace)

	credentials.AddValues(r.Effective)
	for _, obj := range r.objectsForMasking() {
		credentials.Add(obj.Object)
	}
}

// objectsForMasking returns the rendered objects, or the saved objects once the render has been dropped.
func (r *Release) objectsForMasking() []*unstructured.Unstructured {
	if r.Rendered != nil {
		return r.Rendered.WithHooks()
	}

	return r.keptForMasking
}

// valuesRedactor returns a redactor for the secrets in the chart values of the entries and their parents.
// It is cheaper than Secrets because it reads no rendered objects, but may mistake an object's name for a secret.
func valuesRedactor(entries []*Entry) values.Redactor {
	var combined values.Credentials
	included := map[*values.Credentials]bool{}
	for _, entry := range entries {
		credentials := entry.credentialsInValues()
		if credentials != nil && !included[credentials] {
			included[credentials] = true
			combined.Include(credentials)
		}
	}

	return values.NewRedactor(&combined)
}

// credentialsInValues returns the secrets in the chart values of the entry and its parents, or nil if none of them
// has a release. Entries with equal values share the cached result.
func (e *Entry) credentialsInValues() *values.Credentials {
	var releaseValues []values.Effective
	var keyParts []any
	for current := e; current != nil; current = current.Parent {
		if release := current.Release; release != nil {
			releaseValues = append(releaseValues, release.Effective)
			keyParts = append(keyParts, release.Effective.CredentialInputs())
		}
	}
	if len(releaseValues) == 0 {
		return nil
	}

	search := func() (credentials *values.Credentials, cacheable bool) {
		credentials = SecretValues(e)
		for _, effective := range releaseValues {
			credentials.AddValues(effective)
		}
		return credentials, true
	}

	return memo.Shared(e.snapshot.Memo(), CredentialSearches, memo.Sum(keyParts...), search)
}
