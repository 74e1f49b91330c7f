package values

import (
	"maps"
	"slices"
	"strings"
)

// The shorter a credential is, the more likely it is to occur in unrelated text by chance.
const (
	// minSearchedLength is the length below which a credential is masked only where it was found.
	minSearchedLength = 3
	// minDoubtfulWordLength is the same limit for a plain word that may not be a credential at all.
	minDoubtfulWordLength = 8
	// distinctiveWordLength is the length from which a word from a Secret is masked even inside public texts.
	distinctiveWordLength = 2 * minSecret
)

// NewRedactor returns a Redactor that masks the collected credentials.
// The sources must not change while it is in use.
func NewRedactor(sources ...*Credentials) Redactor {
	return Redactor{}.With(sources...)
}

// With returns a copy of the Redactor that also masks the credentials of further sources.
func (r Redactor) With(sources ...*Credentials) Redactor {
	// The public texts of all sources come first, because they decide which credentials are searched for.
	r.open = slices.Clip(r.open)
	for _, source := range sources {
		r.open = append(r.open, newOpenTexts(source))
	}

	secrets := map[string]bool{}
	for _, source := range sources {
		for text, level := range source.found {
			// A value is often encoded together with its trailing newline.
			if r.shouldMaskEverywhere(strings.TrimSpace(text), level) {
				addForms(secrets, text, r.secretLines(text, level))
			}
		}
	}

	if len(secrets) > 0 {
		r.sets = append(slices.Clip(r.sets), newTextSet(secrets))
	}

	return r
}

// shouldMaskInPlace reports whether a possible credential is masked in the field where it was found.
// A certain credential always is. A doubtful value stays visible if it turns out to be a public name or word.
func (r Redactor) shouldMaskInPlace(text string, level evidence) bool {
	switch {
	case level >= certain:
		return true
	case level < nameOrSecret, r.isName(text):
		return false
	case level == nameOrSecret && r.startsWithName(text):
		return false
	}
	return len(text) < minSecret || !r.isInPublicText(text)
}

// shouldMaskEverywhere reports whether a possible credential is also masked wherever else it occurs.
// A password such as "postgres" is not, if that would blank names and images.
func (r Redactor) shouldMaskEverywhere(text string, level evidence) bool {
	switch {
	case len(text) < minSearchedLength:
		return false
	case level == fromSecret:
		return r.isDistinctiveSecretValue(text)
	case level == nameOrSecret && r.startsWithName(text), r.isInIdentifier(text):
		return false
	case level == certain:
		return r.isDistinctiveCredential(text)
	}

	isShortWord := len(text) < minDoubtfulWordLength && plainWord.MatchString(text)
	return len(text) >= minSecret && !isShortWord && !r.isInPublicText(text)
}

// isDistinctiveSecretValue reports whether a value from a Secret can be told apart from public text.
func (r Redactor) isDistinctiveSecretValue(text string) bool {
	isOrdinaryName := r.isName(text) && !looksRandom(text)
	if isOrdinaryName || placeholder.MatchString(text) {
		return false
	}

	isShortWord := len(text) < distinctiveWordLength && plainWord.MatchString(text)
	return !isShortWord || !r.isInPublicText(text)
}

// isDistinctiveCredential reports whether a certain credential can be told apart from public text.
func (r Redactor) isDistinctiveCredential(text string) bool {
	// A server that checks no key often gets a dummy, such as "API_KEY: llama-cpp" in the namespace llama-cpp.
	if hyphenatedWords.MatchString(text) && r.isName(text) {
		return false
	}

	if plainWord.MatchString(text) || typicalSecretName.MatchString(text) {
		return len(text) >= minSecret && !r.isInPublicText(text)
	}
	return len(text) >= minSecret || !quantity.MatchString(text)
}

// secretLines returns the lines of a credential that are masked even if a message quotes only that line.
// Lines that are public names are left out, and so are all lines of a doubtful text with spaces.
func (r Redactor) secretLines(text string, level evidence) []string {
	if level == doubtful && strings.Contains(text, " ") {
		return nil
	}

	isPublic := func(line string) bool {
		line = strings.TrimSpace(line)
		if level == fromSecret {
			return r.isName(line)
		}
		return isMadeOfWords(line) && r.isIdentifier(line)
	}
	return slices.DeleteFunc(strings.Split(text, "\n"), isPublic)
}

// openTexts holds the public texts of one source. They are joined so that one substring search covers them all.
type openTexts struct {
	source *Credentials
	// namesAndWords joins the source's object names, keys, images and settings.
	namesAndWords string
	// identifiers joins the source's keys and its names of any kind, such as those of variables and volumes.
	identifiers string
}

func newOpenTexts(source *Credentials) openTexts {
	const separator = "\x00"

	names := slices.Collect(maps.Keys(source.names))
	words := slices.Collect(maps.Keys(source.words))
	identifiers := slices.Collect(maps.Keys(source.identifiers))

	return openTexts{
		source:        source,
		namesAndWords: strings.Join(slices.Concat(names, words), separator),
		identifiers:   strings.Join(identifiers, separator),
	}
}

// isInPublicText reports whether a text occurs in a public name or word, as "postgres" does in "postgres:17".
func (r Redactor) isInPublicText(text string) bool {
	return slices.ContainsFunc(r.open, func(open openTexts) bool { return strings.Contains(open.namesAndWords, text) })
}

func (r Redactor) isIdentifier(text string) bool {
	return slices.ContainsFunc(r.open, func(open openTexts) bool { return open.source.identifiers[text] })
}

// isInIdentifier reports whether a text consists of ordinary words and occurs in an identifier.
// Masking it there would garble the identifier, and reveal the credential to a reader who knows that identifier.
func (r Redactor) isInIdentifier(text string) bool {
	if !isMadeOfWords(text) {
		return false
	}
	return slices.ContainsFunc(r.open, func(open openTexts) bool { return strings.Contains(open.identifiers, text) })
}

// isName reports whether a text is a known name, or two known names in the form namespace/name.
func (r Redactor) isName(text string) bool {
	isKnown := func(name string) bool {
		return slices.ContainsFunc(r.open, func(open openTexts) bool { return open.source.names[name] })
	}
	if isKnown(text) {
		return true
	}

	namespace, name, _ := strings.Cut(text, "/")
	return name != "" && isKnown(namespace) && isKnown(name)
}

// startsWithName reports whether a text starts with a known name and a hyphen. Secrets are usually named after
// their application in this way, like shop-webhook-url for "shop".
func (r Redactor) startsWithName(text string) bool {
	for i, c := range text {
		if c == '-' && r.isName(text[:i]) {
			return true
		}
	}
	return false
}

// isMadeOfWords reports whether a text reads like ordinary words, such as db-password, and not like a token.
func isMadeOfWords(text string) bool {
	if hyphenatedWords.MatchString(text) {
		return true
	}
	return !hasDigit(text) && !looksRandom(text)
}
