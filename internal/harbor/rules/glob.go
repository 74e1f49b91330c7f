package rules

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// nameKind is the kind of name that a glob pattern is matched against. Its value appears in messages.
type nameKind string

const (
	tagName nameKind = "tag"
	// repositoryName is the name of a Harbor repository without its project.
	repositoryName nameKind = "repository"
	// repositoryPath is the full name of a repository in any registry. Some registries allow upper case.
	repositoryPath nameKind = "repository path"
)

var (
	// validClass matches the content of a well-formed character class, such as ^a-f or 0-9\-.
	validClass = regexp.MustCompile(`^\^?((\\[^a-zA-Z]|[^-\\])(-(\\.|[^-\\]))?)+$`)
	// wordList matches the content of brackets that were meant as a list, as in [prod,latest].
	wordList = regexp.MustCompile(`\w\w[,|]|[,|] ?\w\w`)
)

// allows reports whether a name of this kind can contain the character.
func (k nameKind) allows(char rune) bool {
	switch {
	case char == '/':
		return k != tagName
	case char >= 'A' && char <= 'Z':
		return k != repositoryName
	case char >= 'a' && char <= 'z', char >= '0' && char <= '9':
		return true
	default:
		return strings.ContainsRune("._-", char)
	}
}

// validateGlob returns an error if a pattern is malformed, as in "v[0-9", or has a part that no name can match.
//
// It follows the grammar of doublestar 1.3, which Harbor uses. That library cannot do the validation, because it
// notices a malformed part only when a name matches everything before it.
func validateGlob(pattern string, kind nameKind) error {
	if err := validateSyntax(pattern, kind); err != nil {
		return err
	}

	for _, alternative := range splitAlternatives(pattern) {
		if startsWithAny(alternative, "./-") {
			return fmt.Errorf("no %s starts with %q", kind, alternative[:1])
		}
		if strings.HasSuffix(alternative, "/") || strings.Contains(alternative, "//") {
			return fmt.Errorf("no %s has an empty path segment", kind)
		}
	}

	return nil
}

// validateSyntax checks that braces and brackets are closed, and that every literal character can occur in a name.
func validateSyntax(pattern string, kind nameKind) error {
	openBraces := 0
	classEnd := 0

	for i, char := range pattern {
		isInClass := i < classEnd
		if isInClass || char == '*' || char == '?' || kind.allows(char) {
			continue
		}

		rest := pattern[i+1:]
		switch {
		case char == '{':
			openBraces++
		case char == '}' && openBraces > 0:
			openBraces--
		case char == ',' && openBraces > 0:
			// The comma separates alternatives.
		case char == '\\' && startsWithAny(rest, "._-"):
			// Escaping punctuation is harmless, as in v1\.?.
		case char == '[':
			class, _, isClosed := strings.Cut(rest, "]")
			if !isClosed {
				return errors.New(`"[" is not closed`)
			}
			if err := validateClass(class); err != nil {
				return err
			}
			classEnd = i + len(class) + len("[]")
		default:
			return explainInvalidCharacter(char, kind)
		}
	}

	if openBraces > 0 {
		return errors.New(`"{" is not closed`)
	}

	return nil
}

// explainInvalidCharacter returns an error that names the likely misunderstanding behind a character.
func explainInvalidCharacter(char rune, kind nameKind) error {
	switch {
	case char == ',':
		return errors.New("a comma separates alternatives only inside braces")
	case unicode.IsSpace(char):
		return fmt.Errorf("white space is matched literally, and no %s contains any", kind)
	case strings.ContainsRune(`\^$|()+`, char):
		return fmt.Errorf("it is a glob, not a regular expression, so %c does not work as an operator", char)
	case char == '!':
		return errors.New(`"!" does not negate it, only "decoration: excludes" does`)
	default:
		return fmt.Errorf("no %s contains %q", kind, string(char))
	}
}

// validateClass checks the text between the brackets of a character class.
func validateClass(class string) error {
	switch {
	case strings.HasPrefix(class, "!"):
		return errors.New(`a character class is negated with "^", not "!"`)
	case strings.Contains(class, "*"), wordList.MatchString(class):
		return errors.New("brackets match a single character, alternatives need braces")
	case !validClass.MatchString(class):
		return fmt.Errorf(`the character class %q is malformed (it takes characters and ranges, and \- for a dash)`,
			"["+class+"]")
	}
	return nil
}

func startsWithAny(text, chars string) bool {
	return strings.IndexAny(text, chars) == 0
}

// splitAlternatives splits a pattern at its outermost commas. Both "a,b" and "{a,b}" give "a" and "b".
func splitAlternatives(pattern string) []string {
	parts, isEnclosed := splitAtCommas(pattern)
	if isEnclosed {
		parts, _ = splitAtCommas(pattern[1 : len(pattern)-1])
	}
	return parts
}

// splitAtCommas splits a pattern at the commas outside braces and brackets. It also reports whether one pair of
// braces encloses the whole pattern, which is true for "{a,b}" and false for "{a,b}-{c,d}".
func splitAtCommas(pattern string) (parts []string, isEnclosed bool) {
	depth := 0
	partStart := 0
	firstGroupEnd := -1

	for i, char := range pattern {
		switch char {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth == 0 && firstGroupEnd < 0 {
				firstGroupEnd = i
			}
		case ',':
			if depth == 0 {
				parts = append(parts, pattern[partStart:i])
				partStart = i + 1
			}
		}
	}

	parts = append(parts, pattern[partStart:])
	isEnclosed = strings.HasPrefix(pattern, "{") && firstGroupEnd == len(pattern)-1
	return parts, isEnclosed
}

// joinPatterns merges patterns into one that matches any of them. "{v*,main}" and "latest" give "{v*,main,latest}".
func joinPatterns(patterns ...string) string {
	var alternatives []string
	for _, pattern := range patterns {
		for _, alternative := range splitAlternatives(pattern) {
			if alternative == matchAll {
				return matchAll
			}
			if alternative != "" {
				alternatives = append(alternatives, alternative)
			}
		}
	}

	joined := strings.Join(alternatives, ",")
	if len(alternatives) <= 1 {
		return joined
	}

	return "{" + joined + "}"
}
