package rules

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// subject is what a pattern is matched against.
type subject string

const (
	tags subject = "tag"
	// repositories are named without their project.
	repositories subject = "repository"
	// repositoryPaths are full names in any registry, some of which allow upper case.
	repositoryPaths subject = "repository path"
)

// allows reports whether a name can contain a character.
func (s subject) allows(r rune) bool {
	switch {
	case r == '/':
		return s != tags
	case r >= 'A' && r <= 'Z':
		return s != repositories
	}
	return (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9') || strings.ContainsRune("._-", r)
}

// globError says why a pattern is malformed, or has a part that no name matches. The grammar is
// that of doublestar 1.3, which Harbor uses; that library reports a malformed pattern only when a
// name leads the match to the malformed part.
func globError(pattern string, of subject) error {
	if err := syntaxError(pattern, of); err != nil {
		return err
	}
	for _, part := range alternatives(pattern) {
		switch {
		case strings.IndexAny(part, "./-") == 0:
			return fmt.Errorf("no %s starts with %q", of, part[:1])
		case strings.HasSuffix(part, "/"), strings.Contains(part, "//"):
			return fmt.Errorf("no %s has an empty path segment", of)
		}
	}
	return nil
}

func syntaxError(pattern string, of subject) error {
	depth := 0
	next := 0
	for i, r := range pattern {
		switch rest := pattern[i+1:]; {
		case i < next, r == '*', r == '?', r == ',' && depth > 0, of.allows(r):
		case r == '{':
			depth++
		case r == '}' && depth > 0:
			depth--
		case r == '[':
			class, _, closed := strings.Cut(rest, "]")
			if err := classError(class, closed); err != nil {
				return err
			}
			next = i + len(class) + len("[]")
		case r == '\\' && strings.IndexAny(rest, "._-") == 0:
		case r == ',':
			return errors.New("a comma separates alternatives only inside braces")
		case unicode.IsSpace(r):
			return fmt.Errorf("white space is matched literally, and no %s contains any", of)
		case strings.ContainsRune(`\^$|()+`, r):
			return fmt.Errorf("it is a glob, not a regular expression, so %c does not work as an operator", r)
		case r == '!':
			return errors.New(`"!" does not negate it, only "decoration: excludes" does`)
		default:
			return fmt.Errorf("no %s contains %q", of, string(r))
		}
	}

	if depth > 0 {
		return errors.New(`"{" is not closed`)
	}

	return nil
}

var characterClass = regexp.MustCompile(`^\^?((\\[^a-zA-Z]|[^-\\])(-(\\.|[^-\\]))?)+$`)

func classError(class string, closed bool) error {
	switch {
	case !closed:
		return errors.New(`"[" is not closed`)
	case strings.HasPrefix(class, "!"):
		return errors.New(`a character class is negated with "^", not "!"`)
	case strings.Contains(class, "*"), wordList.MatchString(class):
		return errors.New("brackets match a single character, alternatives need braces")
	case !characterClass.MatchString(class):
		return fmt.Errorf(
			`the character class %q is malformed (it takes characters and ranges, and \- for a dash)`,
			"["+class+"]",
		)
	}
	return nil
}

var wordList = regexp.MustCompile(`\w\w[,|]|[,|] ?\w\w`)

// alternatives splits a,b or {a,b} at its outermost commas.
func alternatives(pattern string) []string {
	parts, enclosed := splitAtCommas(pattern)
	if enclosed {
		parts, _ = splitAtCommas(pattern[1 : len(pattern)-1])
	}
	return parts
}

// splitAtCommas splits at the commas outside braces, and reports whether one pair of braces encloses the whole pattern.
func splitAtCommas(pattern string) (parts []string, enclosed bool) {
	depth := 0
	start := 0
	firstClose := -1
	for i, r := range pattern {
		switch r {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth == 0 && firstClose < 0 {
				firstClose = i
			}
		case ',':
			if depth == 0 {
				parts = append(parts, pattern[start:i])
				start = i + 1
			}
		}
	}

	return append(parts, pattern[start:]), strings.HasPrefix(pattern, "{") && firstClose == len(pattern)-1
}

// union returns one pattern that matches what any of the given ones matches.
func union(patterns ...string) string {
	var parts []string
	for _, pattern := range patterns {
		for _, part := range alternatives(pattern) {
			if part == everything {
				return everything
			}
			if part != "" {
				parts = append(parts, part)
			}
		}
	}

	if len(parts) <= 1 {
		return strings.Join(parts, "")
	}

	return "{" + strings.Join(parts, ",") + "}"
}
