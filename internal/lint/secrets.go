package lint

import (
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Secrets returns what masks the output about some entries: it knows the credentials of their repositories, and of the values and
// rendered objects of their releases. Values that a release reads from a Secret come on top; see SecretValues.
func Secrets(entries ...*Entry) values.Redactor {
	var releases values.Credentials
	sources, seen := []*values.Credentials{&releases}, map[*Entry]bool{}
	for _, e := range entries {
		if written := e.snapshot.Credentials(); e.snapshot != nil && !slices.Contains(sources, written) {
			sources = append(sources, written)
		}
		for at := e; at != nil && !seen[at]; at = at.Parent {
			if seen[at] = true; at.Release == nil {
				continue
			}
			releases.AddNames(at.Release.Key.Name, at.Release.Key.Namespace)
			releases.AddValues(at.Release.Effective)
			if rendered := at.Release.Rendered; rendered != nil {
				for _, u := range rendered.WithHooks() {
					releases.Add(u.Object)
				}
			}
		}
	}
	return values.NewRedactor(sources...)
}

// SecretValues returns all that the releases of some entries, and those that render them, read from Secrets. Most of it is no
// credential, so it is masked only in what these releases lead to.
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

// Masked returns a finding of the entry without its secrets. Call it before printing or quoting a finding of a survey.
func (e *Entry) Masked(f Finding) Finding {
	if f.unmasked {
		located := []repo.Located{{Fault: f.Fault}}
		e.mask(located)
		f.Fault, f.unmasked = located[0].Fault, false
	}
	return f
}

// Mask makes all findings fit to be printed.
func (r *Result) Mask() {
	for _, e := range r.Entries {
		for i, f := range e.Findings {
			e.Findings[i] = e.Masked(f)
		}
	}
}

// mask removes the secrets from faults, in place. Few have any, so the rendered objects are searched only once a text has a suspect.
func (e *Entry) mask(faults []repo.Located) {
	if len(faults) == 0 {
		return
	}
	suspects := e.Secrets().With(e.credentialsOfValues())
	secrets := sync.OnceValue(func() values.Redactor { return Secrets(e).With(SecretValues(e)) })
	for i := range faults {
		f := &faults[i]
		for _, text := range []*string{&f.Message, &f.Remedy, &f.Lowered, &f.Field, &f.Object.Namespace, &f.Object.Name, &f.Object.Field} {
			if suspects.Clean(*text) != *text {
				*text = secrets().Clean(*text)
			}
			*text = finding.WithoutCredentials(*text)
		}
	}
}

// CredentialSearches is the kind of result under which a memo.Cache counts the values that were searched for credentials.
const CredentialSearches = "credentials of values"

// credentialsOfValues returns those of the entry's release and of the releases above it. The caller must not add to them.
func (e *Entry) credentialsOfValues() *values.Credentials {
	var all []values.Effective
	var inputs []any
	for at := e; at != nil; at = at.Parent {
		if at.Release != nil {
			all, inputs = append(all, at.Release.Effective), append(inputs, at.Release.Effective.CredentialInputs())
		}
	}
	return memo.Shared(e.snapshot.Memo(), CredentialSearches, memo.Sum(inputs...), func() (*values.Credentials, bool) {
		own := SecretValues(e)
		for _, effective := range all {
			own.AddValues(effective)
		}
		return own, true
	})
}
