package values

import (
	"iter"
	"slices"
	"strings"
	"sync"
)

// WrittenIn gives the files of the collected objects. They are read only if a secret turns out to be a part of a name.
func (c *Credentials) WrittenIn(files iter.Seq[string]) {
	c.written = sync.OnceValue(func() map[string]bool {
		written := map[string]bool{}
		for text := range files {
			for start, end := range runs(text, minSecret, isNameByte) {
				if name := text[start:end]; c.identifiers[name] {
					written[strings.Clone(name)] = true
				}
			}
		}
		return written
	})
}

// isPartOfName reports whether a secret stands inside a longer name by chance, as "db-password"
// does in "db-passwords". Masking it would rewrite the name, and tell the reader the value. A name
// that a variable or a template made of the secret is in no file.
func (r Redactor) isPartOfName(text string, found span) bool {
	start := found.start
	end := found.end
	for start > 0 && isNameByte(text[start-1]) {
		start--
	}

	for end < len(text) && isNameByte(text[end]) {
		end++
	}

	secret := text[found.start:found.end]
	name := strings.TrimRight(text[start:end], ".")
	if len(name) <= len(secret) || looksRandom(secret) {
		return false
	}

	endsInsideWord := isMadeOfWords(secret) && found.end < end && text[found.end] >= 'a' && text[found.end] <= 'z'
	return slices.ContainsFunc(r.open, func(o openTexts) bool {
		source := o.source
		return source.identifiers[name] && (endsInsideWord || (source.written != nil && source.written()[name]))
	})
}
