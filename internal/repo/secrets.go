package repo

import (
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// secrets are the credentials of a snapshot. They are collected when the first text is masked.
type secrets struct {
	found    func() *values.Credentials
	redactor func() values.Redactor
	// common returns those of the objects that another snapshot has too.
	common func() (*values.Credentials, objectSet)
}

// objectSet has objects by their identity. Clusters and revisions share their equal objects.
type objectSet map[uintptr]bool

func identityOf(d *Document) uintptr { return reflect.ValueOf(d.Object).Pointer() }

// add reports whether the object of a document is new to the set.
func (s objectSet) add(d *Document) bool {
	known := s[identityOf(d)]
	s[identityOf(d)] = true
	return !known
}

// keepSecrets takes the values that Flux substitutes from Secrets.
func (r *Snapshot) keepSecrets(variables []string) {
	s := &secrets{common: func() (*values.Credentials, objectSet) { return &values.Credentials{}, objectSet{} }}
	s.found = sync.OnceValue(func() *values.Credentials {
		common, searched := s.common()
		c := common.Clone()
		seen := maps.Clone(searched)
		for _, d := range r.Documents {
			if seen.add(d) {
				c.Add(d.Object)
			}
		}
		for _, value := range variables {
			c.AddFromSecret(value)
		}
		c.WrittenIn(r.documentFiles)
		return c
	})
	s.redactor = sync.OnceValue(func() values.Redactor { return values.NewRedactor(s.found()) })
	r.secrets = s
}

// documentFiles yields the content of each file that a document comes from.
func (r *Snapshot) documentFiles(yield func(string) bool) {
	seen := map[string]bool{}
	for _, d := range r.Documents {
		if !seen[d.File] && !yield(string(d.text)) {
			return
		}
		seen[d.File] = true
	}
	for _, name := range slices.Sorted(maps.Keys(r.consumed)) {
		if text, err := fs.ReadFile(r.Files, name); err == nil && !yield(string(text)) {
			return
		}
	}
}

// ShareSecrets lets two snapshots search the objects that both have for credentials once. It must
// not be called while either is being read.
func (r *Snapshot) ShareSecrets(other *Snapshot) {
	common := sync.OnceValues(func() (*values.Credentials, objectSet) {
		c := &values.Credentials{}
		own := objectSet{}
		both := objectSet{}
		for _, d := range r.Documents {
			own.add(d)
		}
		for _, d := range other.Documents {
			if own[identityOf(d)] && both.add(d) {
				c.Add(d.Object)
			}
		}
		return c, both
	})
	r.secrets.common, other.secrets.common = common, common
}

// Credentials returns those of all documents, with the values that Flux substitutes from Secrets.
// The caller must not add to them.
func (r *Snapshot) Credentials() *values.Credentials {
	if r == nil || r.secrets == nil {
		return &values.Credentials{}
	}
	return r.secrets.found()
}

// Secrets returns the Redactor of the Credentials.
func (r *Snapshot) Secrets() values.Redactor {
	if r == nil || r.secrets == nil {
		return values.Redactor{}
	}
	return r.secrets.redactor()
}
