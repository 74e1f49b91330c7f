package references

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// MaxEdits is how many letters of a name may be wrong for it to count as misspelled.
const MaxEdits = 2

// Name is prepared for many comparisons.
type Name struct {
	Text  string
	Words []string

	letters uint64
}

// NewName splits a name into its words.
func NewName(text string) Name {
	n := Name{
		Text:  text,
		Words: strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune("-._:", r) }),
	}
	for _, word := range n.Words {
		for _, r := range word {
			n.letters |= 1 << (r % 64)
		}
	}
	return n
}

// EditDistance counts the letters in which two names differ, up to one more than MaxEdits. Case and separators count as one.
func EditDistance(a, b string) int {
	if len(a) > 256 || len(b) > 256 {
		return MaxEdits + 1
	}
	if a != b && strings.Join(NewName(a).Words, "") == strings.Join(NewName(b).Words, "") {
		return 1
	}
	return finding.Distance(a, b, MaxEdits)
}

// Misspells reports whether a name is another one with at most some wrong letters. Names that
// differ in a number or in a word of one or two letters, such as db-1 and db-2, belong to a series
// instead.
func (n Name) Misspells(other Name, most int) bool {
	gap := len(n.Text) - len(other.Text)
	// In a name of three letters, only a swap is a slip.
	swapped := len(other.Text) == 3 && most == 1 && n.letters == other.letters
	tooShort := len(other.Text) < 4*most && !swapped
	if tooShort || max(gap, -gap) > MaxEdits || bits.OnesCount64(n.letters^other.letters) > 2*most {
		return false
	}
	if len(n.Words) != len(other.Words) {
		return EditDistance(n.Text, other.Text) <= 1 // Only a separator can be wrong.
	}

	for i, word := range n.Words {
		numbered := strings.Trim(word, "0123456789") == strings.Trim(other.Words[i], "0123456789")
		short := max(len(word), len(other.Words[i])) <= 2
		if series := numbered || short; series && word != other.Words[i] {
			return false
		}
	}

	return EditDistance(n.Text, other.Text) <= most
}

// Resembles reports whether two names start with the same word, or one holds all words of the other.
func (n Name) Resembles(other Name) bool {
	if len(n.Words) == 0 || len(other.Words) == 0 {
		return false
	}
	return n.Words[0] == other.Words[0] || n.ContainsWordsOf(other) || other.ContainsWordsOf(n)
}

// ContainsWordsOf reports whether a name has all words of another.
func (n Name) ContainsWordsOf(other Name) bool {
	return other.letters&^n.letters == 0 && n.CountSharedWords(other) == len(other.Words)
}

// CountSharedWords counts the words of another name that a name has too.
func (n Name) CountSharedWords(other Name) int {
	count := 0
	for _, word := range other.Words {
		if slices.Contains(n.Words, word) {
			count++
		}
	}
	return count
}

// withoutHash removes the suffix that Kustomize gives to generated objects.
func withoutHash(text string) string {
	const length, alphabet = 10, "2456789bcdfghkmt"
	if at := len(text) - length - 1; at > 0 && text[at] == '-' && strings.Trim(text[at+1:], alphabet) == "" {
		return text[:at]
	}
	return text
}

// Mentions are the parts of some texts that could be names of objects.
type Mentions map[string]bool

// Add adds those of all strings in a value.
func (m Mentions) Add(value any) {
	const allowed = "abcdefghijklmnopqrstuvwxyz0123456789-."
	for _, text := range values.All[string](value, nil) {
		for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !strings.ContainsRune(allowed, r) }) {
			m[word] = true
		}
	}
}
