package applicationset

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A mark stands for a parameter that only Argo CD knows.
const markStart, markEnd = values.MarkStart, values.MarkEnd

var marks = regexp.MustCompile(markStart + "[^" + markEnd + "]*" + markEnd)

func mark(name string) string { return markStart + strings.TrimSpace(name) + markEnd }

// HasMark reports whether a text has the mark of a parameter that is not known.
func HasMark(text string) bool { return strings.Contains(text, markStart) }

// Unmarked returns a text that a person wrote without what would pass for a mark.
func Unmarked(text []byte) []byte { return bytes.ReplaceAll(text, []byte(markStart), []byte("[")) }

// Example returns a name that a text may have once its marks are known.
func Example(text string) string {
	if !HasMark(text) {
		return text
	}
	return normalize(strings.NewReplacer(markStart, "", markEnd, "").Replace(Unqualified(text)))
}

// gap starts a comment of YAML.
const gap = " # "

// HasGap reports whether lines of a text are left out, since only Argo CD knows whether they are there.
func HasGap(text string) bool { return strings.Contains(text, gap+markStart) }

// AsVariables returns a text with a variable in place of each mark.
func AsVariables(text string) string { return marks.ReplaceAllLiteralString(text, "${parameter}") }
