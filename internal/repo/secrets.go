package repo

import (
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// secrets holds the credentials in a snapshot's documents, so that the output can mask them.
// The search visits every object, so it is put off until the first text has to be masked.
type secrets struct {
	// credentials searches the documents on first use.
	credentials func() *values.Credentials
	// redactor masks those credentials.
	redactor func() values.Redactor
	// files returns the sorted files that Git encrypts.
	files func() []string
	// shared returns the part of the search that is shared with another snapshot. It is empty until ShareSecrets.
	shared func() credentialSearch
}

// Credentials returns the credentials in all documents, including the values that Flux substitutes from Secrets.
// The caller must not add to the result. The snapshot may be nil.
func (r *Snapshot) Credentials() *values.Credentials {
	if r == nil || r.secrets == nil {
		return &values.Credentials{}
	}

	return r.secrets.credentials()
}

// Secrets returns a redactor that masks the snapshot's Credentials in a text. The snapshot may be nil.
func (r *Snapshot) Secrets() values.Redactor {
	if r == nil || r.secrets == nil {
		return values.Redactor{}
	}

	return r.secrets.redactor()
}

// ShareSecrets makes two snapshots search their common objects for credentials only once.
// It must not be called while either snapshot is being read.
func (r *Snapshot) ShareSecrets(other *Snapshot) {
	shared := sync.OnceValue(func() credentialSearch { return r.searchCommonObjects(other) })

	r.secrets.shared = shared
	other.secrets.shared = shared
}

// initSecrets prepares the search. The secretValues are the values that Flux substitutes from Secrets.
func (r *Snapshot) initSecrets(secretValues []string) {
	credentials := sync.OnceValue(func() *values.Credentials { return r.findCredentials(secretValues) })

	r.secrets = &secrets{
		credentials: credentials,
		redactor:    sync.OnceValue(func() values.Redactor { return values.NewRedactor(credentials()) }),
		files:       sync.OnceValue(r.findSecretFiles),
		shared:      newCredentialSearch,
	}
}

// findCredentials continues a copy of the shared search with the remaining objects of the snapshot.
func (r *Snapshot) findCredentials(secretValues []string) *values.Credentials {
	search := r.secrets.shared().clone()
	for _, doc := range r.Documents {
		search.visit(doc)
	}

	for _, value := range secretValues {
		search.found.AddFromSecret(value)
	}
	r.addDecryptedFiles(search.found)
	search.found.WrittenIn(r.sourceTexts)

	return search.found
}

// searchCommonObjects searches the objects that both snapshots have.
func (r *Snapshot) searchCommonObjects(other *Snapshot) credentialSearch {
	ownObjects := map[uintptr]bool{}
	for _, doc := range r.Documents {
		ownObjects[objectAddress(doc)] = true
	}

	search := newCredentialSearch()
	for _, doc := range other.Documents {
		if ownObjects[objectAddress(doc)] {
			search.visit(doc)
		}
	}

	return search
}

// sourceTexts iterates over the content of the files that the documents were read or built from.
func (r *Snapshot) sourceTexts(yield func(string) bool) {
	seen := map[string]bool{}
	for _, doc := range r.Documents {
		if seen[doc.File] {
			continue
		}
		seen[doc.File] = true

		if !yield(string(doc.text)) {
			return
		}
	}

	for _, name := range slices.Sorted(maps.Keys(r.consumed)) {
		text, err := fs.ReadFile(r.Files, name)
		if err != nil {
			continue // An unreadable file has no text to search.
		}
		if !yield(string(text)) {
			return
		}
	}
}

// credentialSearch collects the credentials in objects, and searches each object only once.
type credentialSearch struct {
	found *values.Credentials
	// visited holds the objectAddress of each searched object.
	visited map[uintptr]bool
}

func newCredentialSearch() credentialSearch {
	return credentialSearch{found: &values.Credentials{}, visited: map[uintptr]bool{}}
}

func (s credentialSearch) clone() credentialSearch {
	return credentialSearch{found: s.found.Clone(), visited: maps.Clone(s.visited)}
}

func (s credentialSearch) visit(doc *Document) {
	address := objectAddress(doc)
	if !s.visited[address] {
		s.visited[address] = true
		s.found.Add(doc.Object)
	}
}

// objectAddress identifies the object of a document without hashing it.
// That works because clusters and revisions share one map for their equal objects.
func objectAddress(doc *Document) uintptr {
	return reflect.ValueOf(doc.Object).Pointer()
}
