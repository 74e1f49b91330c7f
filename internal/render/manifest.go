package render

import (
	"strings"
	"unicode"
)

// manifest splits the output of a template into the YAML documents that Helm sends to the cluster.
//
// Helm appends a newline to each document. Helm 3 trims trailing white space first, and Helm 4 does not.
// This matters when a document ends in a block scalar, because the white space can become part of its value.
func manifest(text string, helm4 bool) []string {
	if helm4 {
		return splitManifestHelm4(text)
	}

	docs := splitDocuments(text)
	for i := range docs {
		docs[i] += "\n"
	}
	return docs
}

// splitManifestHelm4 splits a text at every "---" that starts a line, and drops blank documents.
func splitManifestHelm4(text string) []string {
	// The added newline lets a separator on the first line match too.
	remaining := "\n" + strings.TrimLeftFunc(text, unicode.IsSpace)

	var docs []string
	for remaining != "" {
		doc, rest, hasSeparator := strings.Cut(remaining, "\n---")
		if hasSeparator {
			doc += "\n" // The newline before the separator belongs to the document.
		}

		doc = strings.TrimLeftFunc(doc, unicode.IsSpace)
		if doc != "" {
			docs = append(docs, doc+"\n")
		}
		remaining = rest
	}

	return docs
}
