package settings

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Choices is what the user of a release has written, in chart values or in fields of a resource.
type Choices struct {
	release Release
	words   map[string]values.Origin
}

var (
	nameWord = regexp.MustCompile(`[\w.-]+`)
	pathWord = regexp.MustCompile(`/[\w./-]+`)
)

// Choices returns the choices of a release.
func (r Release) Choices() Choices {
	c := Choices{release: r, words: map[string]values.Origin{}}
	for _, leaf := range r.effective.Leaves() {
		if leaf.Origin.Field == "" {
			continue
		}
		for _, text := range values.All[string](leaf.Value, nil) {
			c.words[text] = leaf.Origin // A value that is the word itself is the best place for a finding.
			for _, word := range append(nameWord.FindAllString(text, -1), pathWord.FindAllString(text, -1)...) {
				if _, known := c.words[word]; !known {
					c.words[word] = leaf.Origin
				}
			}
		}
	}

	delete(c.words, "")
	return c
}

// At returns the origin of the first of some dotted paths that the user has set.
func (c Choices) At(paths ...string) (values.Origin, bool) {
	for _, path := range paths {
		if s := c.release.root().get(path); s.written() && s.value != "" && s.origin().Field != "" {
			return s.origin(), true
		}
	}
	return values.Origin{}, false
}

// Naming returns the origin of a value that has a name, host or path as a word. A template such as
// {{ .Release.Name }}-db has every name with that end.
func (c Choices) Naming(word string) (values.Origin, bool) {
	for rest := word; rest != ""; {
		if origin, found := c.words[rest]; found {
			return origin, true
		}
		next := strings.IndexByte(rest[1:], '-')
		if next < 0 {
			break
		}
		rest = rest[1+next:]
	}
	return values.Origin{}, false
}
