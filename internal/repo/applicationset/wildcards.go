package applicationset

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// markWithoutSlash matches the marks whose values are taken to have no slash: names, labels, numbers and commits.
// For example, it matches ⟦branch_slug⟧, but not ⟦branch⟧.
var markWithoutSlash = regexp.MustCompile("^" + markStart +
	`(name|project|number|repository|author|metadata\.labels\..*|normalized .*|\w+Normalized|\w+_slug|\w*sha(_7)?)` +
	markEnd + "$")

// Pattern converts a text with marks into a pattern for path.Match: "apps/⟦name⟧" becomes "apps/*".
func Pattern(text string) string { return markPattern.ReplaceAllLiteralString(text, "*") }

// Wildcard matches the names that a text can become once its marks, the placeholders of unknown parameters, get
// values. For example, "clusters/⟦name⟧/values.yaml" matches "clusters/north/values.yaml".
type Wildcard struct {
	text string
	// matcher has one capturing group for each mark.
	matcher *regexp.Regexp
	// suffix is the text after the last mark. It rules out most names faster than the matcher does.
	suffix       string
	spansFolders bool
}

// NewWildcard compiles a text with marks.
func NewWildcard(text string) Wildcard {
	wildcard := Wildcard{text: text, suffix: text}
	if _, afterMarks, hasMark := strings.CutLast(text, markEnd); hasMark {
		wildcard.suffix = strings.TrimPrefix(afterMarks, "/")
	}

	validText := strings.ToValidUTF8(text, "")
	wildcard.spansFolders = slices.ContainsFunc(markPattern.FindAllString(validText, -1), mayContainSlash)

	expression := markPattern.ReplaceAllStringFunc(regexp.QuoteMeta(validText), func(quotedMark string) string {
		if mayContainSlash(quotedMark) {
			return "(.*)"
		}
		return "([^/]+)"
	})
	wildcard.matcher = regexp.MustCompile("^" + expression + "$")
	return wildcard
}

// mayContainSlash reports whether the value of a mark may contain a slash. The mark may be quoted by regexp.QuoteMeta.
func mayContainSlash(mark string) bool {
	return !markWithoutSlash.MatchString(strings.ReplaceAll(mark, `\`, ""))
}

// SpansFolders reports whether the value of any mark may contain a slash.
//
// That holds for an annotation, for example, but not for the name of a cluster. Matches that span folders are checked
// only in a comparison, for the charts and value files that the change edits.
func (w Wildcard) SpansFolders() bool { return w.spansFolders }

// Folder returns the innermost folder that contains every matching path.
func (w Wildcard) Folder() string {
	knownPrefix, _, _ := strings.Cut(w.text, markStart)
	return path.Dir(knownPrefix)
}

// Matches reports whether some values of the marks make the text equal to the name.
func (w Wildcard) Matches(name string) bool {
	_, matches := w.capture(name)
	return matches
}

// capture matches a name, and returns the value of each mark in order.
func (w Wildcard) capture(name string) (captured []string, matches bool) {
	if !strings.HasSuffix(name, w.suffix) {
		return nil, false
	}

	groups := w.matcher.FindStringSubmatch(name)
	if groups == nil && strings.HasPrefix(w.text, markStart) {
		groups = w.matcher.FindStringSubmatch("./" + name) // The first mark may be the root of the repository.
	}
	if groups == nil {
		return nil, false
	}
	return groups[1:], true
}
