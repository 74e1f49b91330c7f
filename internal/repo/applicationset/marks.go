package applicationset

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A mark is the placeholder for a parameter that only a running Argo CD knows. It is the parameter's name between
// these two brackets, as in "web-⟦name⟧".
const (
	markStart = values.MarkStart
	markEnd   = values.MarkEnd
)

// yamlCommentStart precedes a mark that replaces whole lines of a template, so that the result is still valid YAML.
const yamlCommentStart = " # "

// markPattern matches one mark with its brackets.
var markPattern = regexp.MustCompile(markStart + "[^" + markEnd + "]*" + markEnd)

// Placeholder returns the mark for an unknown value with the given name.
func Placeholder(name string) string { return mark(name) }

func mark(name string) string { return markStart + strings.TrimSpace(name) + markEnd }

// HasMark reports whether a text contains the mark of an unknown parameter.
func HasMark(text string) bool { return strings.Contains(text, markStart) }

// containsMark is HasMark for a value of any type, including the keys and items of maps and lists.
func containsMark(value any) bool { return HasMark(fmt.Sprint(value)) }

// HasGap reports whether lines were left out of a text, because they depend on an unknown parameter.
func HasGap(text string) bool { return strings.Contains(text, yamlCommentStart+markStart) }

// Unmarked replaces the opening bracket of marks in a user's text, so that the text cannot pass for a mark.
func Unmarked(text []byte) []byte { return bytes.ReplaceAll(text, []byte(markStart), []byte("[")) }

// Example turns a text with marks into a valid name that it might have: "web-⟦name⟧" becomes "web-name".
func Example(text string) string {
	if !HasMark(text) {
		return text
	}
	return normalize(stripMarkBrackets(Unqualified(text)))
}

// AsVariables replaces each mark with a variable: "web-⟦name⟧" becomes "web-${parameter}".
func AsVariables(text string) string {
	return markPattern.ReplaceAllLiteralString(text, "${parameter}")
}

func stripMarkBrackets(text string) string {
	return strings.NewReplacer(markStart, "", markEnd, "").Replace(text)
}
