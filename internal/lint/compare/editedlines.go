package compare

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// anyLine is the hint for findEdit that every line matches.
const anyLine = ""

// EditedLine is a line that a text diff of the two revisions would show: an added line of the head, or a removed line
// of the base. The comparison searches these lines for the place at which to report a finding.
type EditedLine struct {
	repo.Position
	text string
}

// isProse reports whether the line is an ordinary comment. A list item that is commented out, such as "# - pvc.yaml",
// is not prose, because it can be the cause of a change.
func (l EditedLine) isProse() bool {
	comment, isComment := strings.CutPrefix(strings.TrimSpace(l.text), "#")

	return isComment && !strings.HasPrefix(strings.TrimLeft(comment, "# "), "- ")
}

// EditedLines returns the lines of a file that differ from the other revision, in ascending order.
// The file is named as in the command's output.
func (s *Side) EditedLines(file string) []EditedLine {
	if cached, found := s.editedLinesCache.Load(file); found {
		return cached.([]EditedLine)
	}

	name := s.repositoryPath(file)
	lines := s.readLines(name)
	numbers := diff.ChangedLines(s.Other.readLines(name), lines)

	edited := make([]EditedLine, len(numbers))
	for i, number := range numbers {
		edited[i] = EditedLine{File: file, Line: number, Column: 1, text: lines[number-1]}
	}

	s.editedLinesCache.Store(file, edited)

	return edited
}

func (s *Side) readLines(name string) []string {
	data, _ := fs.ReadFile(s.Snapshot.Files, name) // A missing file has no lines.

	return slices.Collect(strings.Lines(string(data)))
}

// findEditedValue returns the first edited line of a YAML value, given the position of its key.
// It returns false if the value is not edited.
func (s *Side) findEditedValue(key repo.Position, value any) (repo.Position, bool) {
	lines := s.EditedLines(key.File)
	next, isKeyEdited := slices.BinarySearchFunc(lines, key.Line, func(line EditedLine, number int) int {
		return line.Line - number
	})
	if isKeyEdited {
		return key, true
	}

	// A multi-line string continues below its key.
	text, _ := value.(string)
	if next < len(lines) && strings.Contains(text, "\n") {
		lastLine := key.Line + strings.Count(text, "\n") + 1
		if lines[next].Line <= lastLine {
			return lines[next].Position, true
		}
	}

	return key, false
}

// findEdit returns the first edited line in the files that contains a hint. It tries the hints in order, and prefers an
// added line to a removed line. Call it on the head revision.
func (s *Side) findEdit(files []string, hints ...string) (Edit, bool) {
	for _, hint := range hints {
		if position, found := s.findEditedLine(files, hint); found {
			return editInHead(position), true
		}
		if position, found := s.Other.findEditedLine(files, hint); found {
			return editInBase(position), true
		}
	}

	return Edit{}, false
}

func (s *Side) findEditedLine(files []string, hint string) (repo.Position, bool) {
	for _, file := range files {
		for _, line := range s.EditedLines(file) {
			if strings.Contains(line.text, hint) && !line.isProse() {
				return line.Position, true
			}
		}
	}

	return repo.Position{}, false
}

// afterLastColon returns the tag of an image such as "web:1.1", which a file often sets on a line of its own.
// It returns a text without a colon as it is.
func afterLastColon(text string) string { return text[strings.LastIndex(text, ":")+1:] }

// fluxVariable captures the name of a variable that Flux substitutes, such as APP in "name: ${APP}".
var fluxVariable = regexp.MustCompile(`\$\{(\w+)`)

// variableKeysAt returns the YAML keys that would set the Flux variables of a line, such as "APP:" for ${APP}.
func (s *Side) variableKeysAt(position repo.Position) []string {
	lines := s.readLines(s.repositoryPath(position.File))
	if position.Line < 1 || position.Line > len(lines) {
		return nil
	}

	matches := fluxVariable.FindAllStringSubmatch(lines[position.Line-1], -1)
	keys := make([]string, len(matches))
	for i, match := range matches {
		keys[i] = match[1] + ":"
	}

	return keys
}
