package report

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// sourceMargins is the number of columns that the line number before a source line and an ellipsis after it take.
const sourceMargins = 10

// leadingWord matches the YAML key or value at the start of a text, such as "tag" in "tag: v1}".
var leadingWord = regexp.MustCompile(`^("[^"]*"|[^\s:,\]}]+)`)

// sourceIndex finds the source line that the terminal output quotes below a finding, with its secrets masked.
type sourceIndex struct {
	sites map[repo.Position]findingSite
	// linesByFile caches the printable lines of each file by line number, so that a file is parsed once.
	linesByFile map[sourceFile]map[int]string
	// secrets builds the redactor on first use.
	secrets func() values.Redactor
}

// findingSite describes the first finding at a position.
type findingSite struct {
	entry *lint.Entry
	fault finding.Fault
	// isSecret is true if any release reads the position as secret data, as with a file of a secretGenerator.
	isSecret bool
}

// sourceFile is a cache key. The same file is masked differently when it is read as secret data.
type sourceFile struct {
	name     string
	isSecret bool
}

// sourceLine is a masked, escaped and shortened line of a file.
type sourceLine struct {
	text string
	// word is the key or value that the finding points at. It is empty if that part of the line is masked.
	word string
	// column is the number of characters in text before word.
	column int
}

func newSourceIndex(entries []*lint.Entry) *sourceIndex {
	sites := map[repo.Position]findingSite{}
	for _, entry := range entries {
		for _, f := range entry.Findings {
			site, seen := sites[f.Position]
			if !seen {
				site = findingSite{entry: entry, fault: f.Fault}
			}
			if f.Source.Kind == "Secret" || isDecryptedValuesFile(entry, f.Source.Name) || entry.IsSecretFile(f.File) {
				site.isSecret = true
			}
			sites[f.Position] = site
		}
	}

	return &sourceIndex{
		sites:       sites,
		linesByFile: map[sourceFile]map[int]string{},
		secrets:     sync.OnceValue(func() values.Redactor { return newSourceRedactor(entries) }),
	}
}

func isDecryptedValuesFile(entry *lint.Entry, file string) bool {
	release := entry.Release
	return release != nil && release.GitOps != nil && slices.Contains(release.GitOps.SecretFiles, file)
}

// newSourceRedactor returns a redactor for the files that the entries' findings point at.
func newSourceRedactor(entries []*lint.Entry) values.Redactor {
	var withFindings []*lint.Entry
	for _, entry := range entries {
		if len(entry.Findings) > 0 {
			withFindings = append(withFindings, entry)
		}
	}

	// The masker of a comparison knows the secrets of all revisions.
	if len(withFindings) > 0 && withFindings[0].IsCompared() {
		return lint.NewMasker(withFindings...).Redactor()
	}
	return lint.Secrets(entries...).With(lint.SecretValues(withFindings...))
}

// find returns the source line of a result, shortened for a layout of the given width. It returns false if the line
// is unknown or must not be shown.
func (s *sourceIndex) find(result Line, width int) (sourceLine, bool) {
	site, found := s.sites[repo.Position{File: result.File, Line: result.Line, Column: result.Column}]
	if !found {
		return sourceLine{}, false
	}

	text, found := s.fileLines(result.File, site)[result.Line]
	if !found {
		return sourceLine{}, false
	}

	textWidth := cmp.Or(width, finding.Width) - sourceMargins
	line := newSourceLine(text, finding.WithoutCredentials(text), result.Column, textWidth)
	if !site.fault.Transition {
		return line, true
	}

	// A finding about a change may point into the other revision, where the same number is a different line.
	// Show the line only if its marked word is part of the finding's field.
	fields := result.Field + " " + site.fault.Source.Path
	if line.word == "" || !strings.Contains(fields, strings.Trim(line.word, `"`)) {
		return sourceLine{}, false
	}
	return line, true
}

// fileLines returns the printable lines of a file by line number.
func (s *sourceIndex) fileLines(name string, site findingSite) map[int]string {
	// A finding about a change may belong to the base revision, in which the file has other content.
	isCacheable := !site.fault.Transition
	key := sourceFile{name: name, isSecret: site.isSecret}
	if lines, cached := s.linesByFile[key]; cached && isCacheable {
		return lines
	}

	lines := printableLines(string(site.entry.Text(name)), s.secrets(), site.isSecret)
	if isCacheable {
		s.linesByFile[key] = lines
	}
	return lines
}

// newSourceLine escapes a masked line and shortens it around a column of the original line, counted from 1.
// If masking has changed the text before that column, no word is marked.
func newSourceLine(original, masked string, column, textWidth int) sourceLine {
	originalRunes := []rune(original)
	offset := min(max(column-1, 0), len(originalRunes))

	prefix := escapeSource(string(originalRunes[:offset]))
	rest, prefixIntact := strings.CutPrefix(escapeSource(masked), prefix)
	if !prefixIntact {
		prefix = ""
	}

	maxPrefixWidth := textWidth / 2
	if runes := []rune(prefix); len(runes) > maxPrefixWidth {
		prefix = ellipsis + string(runes[len(runes)-maxPrefixWidth:])
	}
	prefixWidth := utf8.RuneCountInString(prefix)
	if runes := []rune(rest); prefixWidth+len(runes) > textWidth {
		rest = string(runes[:textWidth-prefixWidth]) + ellipsis
	}

	line := sourceLine{text: prefix + rest, column: prefixWidth}
	if prefixIntact && !strings.HasPrefix(rest, values.Mask) {
		line.word = leadingWord.FindString(rest)
	}
	return line
}

// escapeSource makes source text safe to print. Tabs become spaces, so that the marker lines up with its word.
func escapeSource(text string) string {
	return Plain(strings.ReplaceAll(text, "\t", " "))
}
