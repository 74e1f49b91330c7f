package crosscheck

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxEdits is how many letters of a name may be wrong for it to count as misspelled.
const maxEdits = 2

// candidate is a provided object that a reference may have meant.
type candidate struct {
	references.Provided
	by *node
	name
}

// name is prepared for many comparisons.
type name struct {
	text    string
	words   []string
	letters uint64
}

func newCandidate(p references.Provided, by *node) *candidate {
	return &candidate{p, by, newName(p.Name)}
}

func newName(text string) name {
	n := name{text: text, words: strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune("-._:", r) })}
	for _, word := range n.words {
		for _, r := range word {
			n.letters |= 1 << (r % 64)
		}
	}
	return n
}

// edits counts the letters in which two names differ, up to one more than maxEdits. Case and separators count as one.
func edits(a, b string) int {
	if len(a) > 256 || len(b) > 256 {
		return maxEdits + 1
	}
	if a != b && strings.Join(newName(a).words, "") == strings.Join(newName(b).words, "") {
		return 1
	}
	return finding.Distance(a, b, maxEdits)
}

// misspells reports whether a name is another one with at most some wrong letters. Names that differ in a number or in a word of one
// or two letters, such as db-1 and db-2, belong to a series instead.
func (n name) misspells(other name, most int) bool {
	gap := len(n.text) - len(other.text)
	if len(other.text) < 4*most || max(gap, -gap) > maxEdits || bits.OnesCount64(n.letters^other.letters) > 2*most {
		return false
	}
	if len(n.words) != len(other.words) {
		most = 1 // Only a separator can be wrong.
	} else {
		for i, word := range n.words {
			numbered := strings.Trim(word, "0123456789") == strings.Trim(other.words[i], "0123456789")
			if word != other.words[i] && (numbered || max(len(word), len(other.words[i])) <= 2) {
				return false
			}
		}
	}
	return edits(n.text, other.text) <= most
}

// resembles reports whether two names start with the same word, or one holds all words of the other.
func (n name) resembles(other name) bool {
	if len(n.words) == 0 || len(other.words) == 0 {
		return false
	}
	return n.words[0] == other.words[0] || n.holds(other) || other.holds(n)
}

func (n name) holds(other name) bool {
	return other.letters&^n.letters == 0 && !slices.ContainsFunc(other.words, func(word string) bool { return !slices.Contains(n.words, word) })
}

// shared counts the words that two names have in common.
func (n name) shared(other name) int {
	count := 0
	for _, word := range n.words {
		if slices.Contains(other.words, word) {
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

// findMentioned returns the words of the places, besides the known references, that may name an object in order to use it.
func (s *space) findMentioned() map[string]bool {
	words := map[string]bool{}
	for _, r := range s.unrendered {
		addWords(words, r.Values)
	}
	for _, n := range s.all {
		addArguments(words, n.pod)
		addWords(words, n.at("rules")) // A Role names what it allows to read.
		if isCustom(n.id.GroupKind) {
			own := map[string]bool{}
			addWords(own, n.at("spec"))
			for _, p := range n.provides[1:] {
				delete(own, p.Name)
			}
			for word := range own {
				words[word] = true
			}
		}
	}
	return words
}

// findPromised returns the words of the places that may name an object in order to create it: Jobs, and resources of unknown operators.
func (s *space) findPromised(table *references.Table) map[string]bool {
	words := map[string]bool{}
	for _, r := range s.unrendered {
		addWords(words, r.Values)
	}
	for _, n := range s.operated {
		if !table.HasProviders(n.id.GroupKind) {
			addWords(words, n.at("spec"))
		}
	}
	for _, n := range slices.Concat(s.byKind["Job.batch"], s.byKind["CronJob.batch"]) {
		addArguments(words, n.pod)
	}
	for _, role := range s.byKind["Role.rbac.authorization.k8s.io"] {
		for _, rule := range role.items("rules") {
			if values.AnyString(rule.fields["verbs"], func(verb string) bool { return verb == "create" || verb == "update" || verb == "patch" }) {
				addWords(words, rule.fields["resourceNames"])
			}
		}
	}
	return words
}

func addArguments(words map[string]bool, pod references.Pod) {
	for _, container := range pod.Containers() {
		addWords(words, []any{container.Spec["command"], container.Spec["args"]})
		for _, variable := range values.MapsAt(container.Spec, "env") {
			addWords(words, variable["value"])
		}
	}
}

func addWords(words map[string]bool, value any) {
	for _, text := range values.All[string](value, nil) {
		for word := range strings.FieldsFuncSeq(text, func(r rune) bool {
			return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '-' && r != '.'
		}) {
			words[word] = true
		}
	}
}
