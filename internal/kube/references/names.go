package references

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// MaxEdits is the largest edit distance at which a name counts as a misspelling of another name.
const MaxEdits = 2

const (
	// maxComparedLength is the length of the longest name for which an edit distance is computed.
	maxComparedLength = 256
	// minLengthPerEdit keeps short names from counting as misspellings of each other.
	minLengthPerEdit = 4
)

// Name is an object name, prepared for the many comparisons that a "did you mean" suggestion takes.
type Name struct {
	// Text is the name as it is written.
	Text string
	// Words are the lowercase parts between the separators.
	Words []string

	// letters is a bit set of the characters in Words. It rules out most unrelated names cheaply.
	letters uint64
}

// NewName splits a name into words, such as "db-login" into "db" and "login".
func NewName(text string) Name {
	isSeparator := func(r rune) bool { return strings.ContainsRune("-._:", r) }
	name := Name{Text: text, Words: strings.FieldsFunc(strings.ToLower(text), isSeparator)}

	for _, word := range name.Words {
		for _, r := range word {
			name.letters |= 1 << (r % 64)
		}
	}
	return name
}

// IsMisspellingOf reports whether n is a typo of the correct name with at most maxEdits edits, as "db-lgoin" is of
// "db-login". Names in a series, such as "login-1" and "login-2", are not typos of each other.
func (n Name) IsMisspellingOf(correct Name, maxEdits int) bool {
	if n.isTooShortForTypo(correct, maxEdits) || n.isClearlyDifferent(correct, maxEdits) {
		return false
	}

	// With a different number of words, only a wrong separator counts as a typo.
	if len(n.Words) != len(correct.Words) {
		return EditDistance(n.Text, correct.Text) <= 1
	}

	for i, word := range n.Words {
		if word != correct.Words[i] && areInSeries(word, correct.Words[i]) {
			return false
		}
	}

	return EditDistance(n.Text, correct.Text) <= maxEdits
}

// isTooShortForTypo reports whether the correct name is so short that maxEdits edits give an unrelated name.
// As an exception, a name of three letters may have two of them swapped.
func (n Name) isTooShortForTypo(correct Name, maxEdits int) bool {
	mayBeSwap := len(correct.Text) == 3 && maxEdits == 1 && n.letters == correct.letters
	return len(correct.Text) < minLengthPerEdit*maxEdits && !mayBeSwap
}

// isClearlyDifferent rules out a typo without computing the edit distance.
func (n Name) isClearlyDifferent(other Name, maxEdits int) bool {
	lengthDifference := len(n.Text) - len(other.Text)
	if lengthDifference > MaxEdits || lengthDifference < -MaxEdits {
		return true
	}

	// One edit removes at most one letter from the set, and adds at most one.
	return bits.OnesCount64(n.letters^other.letters) > 2*maxEdits
}

// areInSeries reports whether two words differ only in a number, or are short tags such as "ro" and "rw".
func areInSeries(a, b string) bool {
	const (
		digits       = "0123456789"
		maxTagLength = 2
	)

	areTags := len(a) <= maxTagLength && len(b) <= maxTagLength
	return areTags || strings.Trim(a, digits) == strings.Trim(b, digits)
}

// Resembles reports whether two names start with the same word, like "db-login" and "db-admin",
// or one name has all words of the other.
func (n Name) Resembles(other Name) bool {
	if len(n.Words) == 0 || len(other.Words) == 0 {
		return false
	}
	return n.Words[0] == other.Words[0] || n.ContainsWordsOf(other) || other.ContainsWordsOf(n)
}

// ContainsWordsOf reports whether n has all words of the other name, in any order.
func (n Name) ContainsWordsOf(other Name) bool {
	hasAllLetters := other.letters&^n.letters == 0
	return hasAllLetters && n.CountSharedWords(other) == len(other.Words)
}

// CountSharedWords counts the words of the other name that also occur in n.
func (n Name) CountSharedWords(other Name) int {
	count := 0
	for _, word := range other.Words {
		if slices.Contains(n.Words, word) {
			count++
		}
	}
	return count
}

// normalized returns the name in lower case and without separators.
func (n Name) normalized() string { return strings.Join(n.Words, "") }

// EditDistance returns the number of edits between two names. The result is exact only up to MaxEdits.
// Names that differ only in case and separators are one edit apart.
func EditDistance(a, b string) int {
	if len(a) > maxComparedLength || len(b) > maxComparedLength {
		return MaxEdits + 1
	}
	if a != b && NewName(a).normalized() == NewName(b).normalized() {
		return 1
	}
	return finding.Distance(a, b, MaxEdits)
}

// trimHashSuffix removes the suffix that Kustomize gives to generated objects: "db-6ct58987ht" becomes "db".
func trimHashSuffix(name string) string {
	const (
		hashLength   = 10
		hashAlphabet = "2456789bcdfghkmt"
	)

	dash := len(name) - hashLength - 1
	if dash <= 0 || name[dash] != '-' {
		return name
	}
	if strings.Trim(name[dash+1:], hashAlphabet) != "" {
		return name
	}
	return name[:dash]
}

// Mentions is a set of words from free text that could be object names, such as "db-tls" from "--secret=db-tls".
type Mentions map[string]bool

// Add adds the words of all strings in a value, at any depth.
func (m Mentions) Add(value any) {
	const nameCharacters = "abcdefghijklmnopqrstuvwxyz0123456789-."
	isSeparator := func(r rune) bool { return !strings.ContainsRune(nameCharacters, r) }

	for _, text := range values.All[string](value, nil) {
		for word := range strings.FieldsFuncSeq(text, isSeparator) {
			m[word] = true
		}
	}
}
