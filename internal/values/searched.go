package values

import (
	"maps"
	"slices"
	"strings"
)

// NewRedactor returns a Redactor of what was collected. The sources must not change while it is in use.
func NewRedactor(sources ...*Credentials) Redactor { return Redactor{}.With(sources...) }

// With returns a Redactor that knows further credentials.
func (r Redactor) With(sources ...*Credentials) Redactor {
	r.open = slices.Clip(r.open)
	for _, c := range sources {
		all := slices.Concat(slices.Collect(maps.Keys(c.names)), slices.Collect(maps.Keys(c.words)))
		r.open = append(
			r.open,
			openTexts{c, strings.Join(all, "\x00"), strings.Join(slices.Collect(maps.Keys(c.identifiers)), "\x00")},
		)
	}

	texts := map[string]bool{}
	for _, c := range sources {
		for text, e := range c.found {
			if r.searches(strings.TrimSpace(text), e) { // A value is often encoded with its line end.
				addForms(texts, text, r.secretLines(text, e))
			}
		}
	}

	if len(texts) > 0 {
		r.sets = append(slices.Clip(r.sets), newTextSet(texts))
	}

	return r
}

// secretLines returns the lines of a credential that are masked by themselves. As with a whole
// value of a Secret, the name of an object is not.
func (r Redactor) secretLines(text string, e evidence) []string {
	if e == doubtful && strings.Contains(text, " ") {
		return nil
	}
	return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool {
		line = strings.TrimSpace(line)
		if e == fromSecret {
			return r.isName(line)
		}
		return isMadeOfWords(line) && slices.ContainsFunc(r.open, func(o openTexts) bool {
			return o.source.identifiers[line]
		})
	})
}

// openTexts has all of a source's names and words in one string, and its identifiers in another.
type openTexts struct {
	source           *Credentials
	all, identifiers string
}

// isInIdentifier reports whether a text is made of words and is a part of a name. Masking it there
// would rewrite the name, and tell the reader the value.
func (r Redactor) isInIdentifier(text string) bool {
	return isMadeOfWords(text) && slices.ContainsFunc(r.open, func(o openTexts) bool {
		return strings.Contains(o.identifiers, text)
	})
}

func isMadeOfWords(text string) bool {
	return hyphenatedWords.MatchString(text) || (!strings.ContainsAny(text, "0123456789") && !looksRandom(text))
}

func (r Redactor) isName(text string) bool {
	has := func(name string) bool {
		return slices.ContainsFunc(r.open, func(o openTexts) bool { return o.source.names[name] })
	}
	namespace, name, _ := strings.Cut(text, "/")
	return has(text) || (name != "" && has(namespace) && has(name))
}

// startsWithName reports whether a text is the name of an object with further words, as the names
// of an application's Secrets are.
func (r Redactor) startsWithName(text string) bool {
	for i, c := range text {
		if c == '-' && r.isName(text[:i]) {
			return true
		}
	}
	return false
}

func (r Redactor) isOpen(text string) bool {
	return slices.ContainsFunc(r.open, func(o openTexts) bool { return strings.Contains(o.all, text) })
}

// searches reports whether a credential is also masked away from its place. A password such as
// "postgres" is not, if that would blank names and images.
func (r Redactor) searches(text string, e evidence) bool {
	const shortest, shortestWord = 3, 8
	word := plainWord.MatchString(text)
	switch {
	case len(text) < shortest:
		return false
	case e == fromSecret:
		return (!r.isName(text) || looksRandom(text)) && !placeholder.MatchString(text) &&
			(!word || len(text) >= 2*minSecret || !r.isOpen(text))
	case e == nameOrSecret && r.startsWithName(text), r.isInIdentifier(text):
		return false
	case e == certain && hyphenatedWords.MatchString(text) && r.isName(text): // A made-up key for a server that checks none.
		return false
	case e == certain && !word && !nameOfSecret.MatchString(text):
		return len(text) >= minSecret || !quantity.MatchString(text)
	case e == certain:
		return len(text) >= minSecret && !r.isOpen(text)
	}

	return len(text) >= minSecret && (!word || len(text) >= shortestWord) && !r.isOpen(text)
}

// hides reports whether a credential is masked at its own place.
func (r Redactor) hides(text string, e evidence) bool {
	switch {
	case e >= certain:
		return true
	case e < nameOrSecret, r.isName(text), e == nameOrSecret && r.startsWithName(text):
		return false
	}
	return len(text) < minSecret || !r.isOpen(text)
}
