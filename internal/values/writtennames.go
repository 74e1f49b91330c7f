package values

import (
	"iter"
	"strings"
	"sync"
)

// WrittenIn provides the contents of the files that the collected objects came from. A Redactor uses them to tell
// a name that the user wrote from a name that a template built out of a secret.
// The files are read at most once, and only if a secret turns up inside a name.
func (c *Credentials) WrittenIn(files iter.Seq[string]) {
	c.identifiersInFiles = sync.OnceValue(func() map[string]bool {
		return c.findIdentifiers(files)
	})
}

// findIdentifiers returns the collected identifiers that appear literally in the files.
func (c *Credentials) findIdentifiers(files iter.Seq[string]) map[string]bool {
	found := map[string]bool{}
	for text := range files {
		for start, end := range runs(text, minSecret, isNameByte) {
			if name := text[start:end]; c.identifiers[name] {
				found[strings.Clone(name)] = true // A substring would keep the whole file in memory.
			}
		}
	}
	return found
}

func (c *Credentials) isWrittenInFile(name string) bool {
	return c.identifiersInFiles != nil && c.identifiersInFiles()[name]
}

// isPartOfName reports whether a secret occurs inside a longer name only by chance, as "db-password" does in
// "db-passwords". Masking it there would garble the name, and reveal the secret to a reader who knows that name.
func (r Redactor) isPartOfName(text string, match span) bool {
	secret := text[match.start:match.end]
	name := enclosingName(text, match)
	if len(name) <= len(secret) || looksRandom(secret) {
		return false
	}

	// A name that a variable or a template built from the secret is in no file, and must still be masked.
	endsInsideWord := isMadeOfWords(secret) && startsWithLowercase(text[match.end:])
	for _, open := range r.open {
		if !open.source.identifiers[name] {
			continue
		}
		if endsInsideWord || open.source.isWrittenInFile(name) {
			return true
		}
	}
	return false
}

// enclosingName extends a match in both directions to a whole name, without a full stop that ends the sentence.
func enclosingName(text string, match span) string {
	start := match.start
	for start > 0 && isNameByte(text[start-1]) {
		start--
	}

	end := match.end
	for end < len(text) && isNameByte(text[end]) {
		end++
	}

	return strings.TrimRight(text[start:end], ".")
}

func startsWithLowercase(text string) bool {
	return text != "" && 'a' <= text[0] && text[0] <= 'z'
}
