package build

import (
	"bytes"
	"strings"
	"unicode/utf8"

	nodes "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// addFile adds the resources of a file that is applied as it is, without Kustomize.
// Each resource starts as a copy of provenance, which holds the cluster and the owner.
func (r *run) addFile(name string, provenance Resource) {
	source, err := r.repository.file(name)
	if err == nil {
		_, err = source.documents()
	}
	if err != nil {
		r.reportObstacle(Position{File: name, Line: 1}, provenance.BuiltBy, buildFailure(err))
		return
	}

	r.markReached(name)
	r.result.Consumed[name] = true
	provenance.Inputs = []string{name}

	for _, manifest := range source.objects(hasKind) {
		delete(manifest.object, "sops") // Decryption removes the metadata of SOPS.

		resource := provenance
		resource.Object = manifest.object
		resource.origins = manifest.origins
		r.addResource(resource)
	}
}

// kindFilter selects documents by their type.
type kindFilter func(apiVersion, kind string) bool

// hasKind is the kindFilter that selects every document with a kind.
func hasKind(_, kind string) bool {
	return kind != ""
}

// objects returns the selected objects of a file as kubectl reads them.
// It returns nothing for a file that is not valid YAML, which the caller must report.
func (f *file) objects(wanted kindFilter) []built {
	return decodeObjects(selectDocuments(f.roots(), wanted), f.place())
}

// decodeObjects converts documents to objects that know their positions. It skips documents that are not objects.
func decodeObjects(documents []*nodes.Node, writtenAt place) []built {
	var decoded []built
	for _, document := range documents {
		if object, err := plainObject(document); err == nil {
			decoded = append(decoded, built{object: object, origins: writtenIn(writtenAt, document)})
		}
	}
	return decoded
}

// selectDocuments returns the documents that pass a filter. The items of a List count as documents.
func selectDocuments(documents []*nodes.Node, wanted kindFilter) []*nodes.Node {
	var selected []*nodes.Node
	for _, document := range documents {
		kind := text(document, "kind")
		_, items, hasItems := child(document, "items")

		if hasItems && strings.HasSuffix(kind, "List") {
			selected = append(selected, selectDocuments(items.Content, wanted)...)
		} else if wanted(text(document, "apiVersion"), kind) {
			selected = append(selected, document)
		}
	}
	return selected
}

// UTF8 converts the content of a file to UTF-8 without a byte order mark, as kubectl and Argo CD do.
func UTF8(text []byte) []byte {
	// Every byte order mark starts outside ASCII, so most files need no copy.
	if len(text) == 0 || text[0] < utf8.RuneSelf {
		return text
	}

	decoded, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), text)
	if err != nil {
		return text
	}
	return decoded
}

func isUTF16(text []byte) bool {
	return bytes.HasPrefix(text, []byte("\xff\xfe")) || bytes.HasPrefix(text, []byte("\xfe\xff"))
}
