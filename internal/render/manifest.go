package render

import (
	"strings"
	"unicode"
)

// manifest returns the documents of a rendered file as Helm sends them to the cluster: each ends in
// a newline, which a block scalar at its end keeps. Helm 3 trims the white space before that
// newline, and Helm 4 does not.
func manifest(text string, helm4 bool) []string {
	if !helm4 {
		parts := splitDocuments(text)
		for i := range parts {
			parts[i] += "\n"
		}
		return parts
	}

	var parts []string
	text = "\n" + strings.TrimLeftFunc(text, unicode.IsSpace)
	for found := true; found; {
		var part string
		part, text, found = strings.Cut(text, "\n---")
		if found {
			part += "\n"
		}
		part = strings.TrimLeftFunc(part, unicode.IsSpace)
		if part != "" {
			parts = append(parts, part+"\n")
		}
	}

	return parts
}
