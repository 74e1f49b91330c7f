package settings

import (
	"reflect"
	"regexp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// minCopiedDefaults is the number of repeated defaults from which values count as a copy of the chart's values.yaml.
// A full copy repeats several hundred.
const minCopiedDefaults = 100

var (
	// namePattern finds names and hosts inside a value, such as "cache.prod.svc" in "redis://cache.prod.svc:6379".
	namePattern = regexp.MustCompile(`[\w.-]+`)
	// filePathPattern finds file paths inside a value, such as "/etc/gitlab/key".
	filePathPattern = regexp.MustCompile(`/[\w./-]+`)
)

// Choices tells the values that a user has chosen, in chart values or in the fields of a resource, from defaults.
// Checks need the difference: a Secret that the user has named is probably created elsewhere, while a Secret that only
// a default names has probably been overlooked.
type Choices struct {
	release Release
	// originByWord indexes the user's string values, and the names and file paths inside them.
	originByWord map[string]values.Origin
}

// Choices indexes the user's values. It reads all of them, so a caller should keep the result.
func (r Release) Choices() Choices {
	choices := Choices{release: r, originByWord: map[string]values.Origin{}}
	for _, leaf := range r.effective.Leaves() {
		if leaf.Origin.Field == "" {
			continue // The value does not come from the user.
		}
		for _, text := range values.All[string](leaf.Value, nil) {
			choices.index(text, leaf.Origin)
		}
	}
	return choices
}

// index records the origin of a string value and of the words in it.
func (c Choices) index(text string, origin values.Origin) {
	if text == "" {
		return
	}

	// A value that equals a word is the best place for a finding, so it replaces a value that only contains the word.
	c.originByWord[text] = origin

	words := namePattern.FindAllString(text, -1)
	words = append(words, filePathPattern.FindAllString(text, -1)...)
	for _, word := range words {
		if _, isIndexed := c.originByWord[word]; !isIndexed {
			c.originByWord[word] = origin
		}
	}
}

// FirstSet returns the origin of the first of the dotted paths that the user has set to something other than null
// or "".
func (c Choices) FirstSet(paths ...string) (values.Origin, bool) {
	for _, path := range paths {
		candidate := c.release.root().get(path)
		if candidate.isExplicit() && candidate.value != "" && candidate.hasUserField() {
			return candidate.origin(), true
		}
	}
	return values.Origin{}, false
}

// MayBeCopied reports whether a value at a dotted path would show no intent, because it is the chart's default and the
// user's values began as a copy of the defaults.
func (c Choices) MayBeCopied(path string, value any) bool {
	root := c.release.root()
	isDefault := reflect.DeepEqual(value, root.get(path).defaultValue())
	return isDefault && countRepeatedDefaults(root) >= minCopiedDefaults
}

// countRepeatedDefaults counts the scalars at or below a setting that the user has set to the chart's default.
func countRepeatedDefaults(s setting) int {
	count := 0
	for _, child := range s.children() {
		count += countRepeatedDefaults(child)
	}

	isDefault := s.text() != "" && s.value == s.defaultValue()
	if isDefault && s.isExplicit() && s.hasUserField() {
		count++
	}
	return count
}

// FindMention returns the origin of a user's value that contains a name, host or file path as a whole word.
// It also tries each suffix that starts with a dash, so that "gitlab-extra" is found in "{{ .Release.Name }}-extra".
func (c Choices) FindMention(word string) (values.Origin, bool) {
	for i, char := range word {
		if i > 0 && char != '-' {
			continue
		}
		if origin, found := c.originByWord[word[i:]]; found {
			return origin, true
		}
	}
	return values.Origin{}, false
}
