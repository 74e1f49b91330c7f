package report

import (
	"fmt"
	"io"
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

// textWidth is the number of characters to which a source line is shortened.
const textWidth = finding.Width

// markedWord matches what is underlined: the key or value that starts at the column of a finding.
var markedWord = regexp.MustCompile(`^("[^"]*"|[^\s:,\]}]+)`)

// writeTerminal prints each result as a compiler does: its position, the source line, the field and the layout.
// The notes of the summary say which charts are stand-ins.
func writeTerminal(r *report, w io.Writer) {
	for _, f := range withoutRepeatedCharts(byCause(r.results)) {
		severity := f.Severity
		subject := ""
		if r.Colour {
			severity = coloured(severity)
		}
		if f.Resource != nil {
			subject = oneLine(f.Resource.String()) + " "
		}

		printf(
			w,
			"%s: %s: %s[%s]\n",
			r.styled(bold, fmt.Sprintf("%s:%d:%d", oneLine(f.File), f.Line, f.Column)),
			severity,
			subject,
			f.Code,
		)
		if line, ok := r.source(f); ok {
			r.writeSource(w, f, line)
		}

		r.writeExplanation(w, f)
		printf(w, "\n")
	}
}

// The ANSI styles of the text beside the severity.
const (
	bold = "1"
	cyan = "36"
)

func (r *report) styled(style, text string) string {
	if !r.Colour {
		return text
	}
	return "\x1b[" + style + "m" + text + "\x1b[0m"
}

func (r *report) writeSource(w io.Writer, f Line, line sourceLine) {
	number := fmt.Sprintf("%6d |", f.Line)
	printf(w, "%s %s\n", r.styled(cyan, number), line.text)
	if line.word != "" {
		marker := strings.Repeat("^", utf8.RuneCountInString(line.word))
		printf(
			w,
			"%s %*s%s\n",
			r.styled(cyan, fmt.Sprintf("%*s", len(number), "|")),
			line.column,
			"",
			r.styled(bold, marker),
		)
	}
}

func (r *report) writeExplanation(w io.Writer, f Line) {
	if f.Field != "" {
		printf(w, "* %s\n", r.styled(bold, oneLine(f.Field)))
	}

	explanation := f.explanation
	if len(explanation.Fixes) == 0 { // The fix in the manual is for all findings of a code, and may not fit this one.
		explanation.Fixes = []finding.Fix{{When: "for help", Do: "portcullis explain " + string(f.Code)}}
	}

	inCyan := func(label string) string { return r.styled(cyan, label) }
	for _, line := range explanation.StyledLayout(inCyan) {
		printf(w, "%s\n", withoutCICommands(line))
	}
}

// sources finds the source lines of findings. It parses each file once.
type sources struct {
	sites   map[repo.Position]site
	files   map[sourceFile]map[int]string
	secrets func() values.Redactor
}

// site is the first finding at a position.
type site struct {
	entry *lint.Entry
	fault finding.Fault
	// secret says that some release reads the position through a Secret, as with a file of a secretGenerator.
	secret bool
}

type sourceFile struct {
	name   string
	secret bool
}

// sourceLine is ready to print. The word of the finding follows column characters; it is empty if it is masked.
type sourceLine struct {
	text, word string
	column     int
}

func newSources(entries []*lint.Entry) *sources {
	s := &sources{map[repo.Position]site{}, map[sourceFile]map[int]string{}, sync.OnceValue(func() values.Redactor {
		found := slices.DeleteFunc(slices.Clone(entries), func(e *lint.Entry) bool { return len(e.Findings) == 0 })
		if len(found) > 0 && found[0].IsCompared() {
			return lint.NewMasker(found...).Redactor()
		}
		return lint.Secrets(entries...).With(lint.SecretValues(found...))
	})}
	for _, e := range entries {
		for _, f := range e.Findings {
			at := s.sites[f.Position]
			if at.entry == nil {
				at.entry = e
				at.fault = f.Fault
			}
			at.secret = at.secret || f.Source.Kind == "Secret" || isDecrypted(e, f.Source.Name)
			s.sites[f.Position] = at
		}
	}

	return s
}

func (s *sources) line(f Line) (sourceLine, bool) {
	at, ok := s.sites[repo.Position{File: f.File, Line: f.Line, Column: f.Column}]
	if !ok {
		return sourceLine{}, false
	}

	written, ok := s.excerpts(f.File, at)[f.Line]
	if !ok {
		return sourceLine{}, false
	}

	line := locate(written, finding.WithoutCredentials(written), f.Column)
	// A finding about a change may point into the other revision, where this number is another line.
	if at.fault.Transition &&
		(line.word == "" || !strings.Contains(f.Field+" "+at.fault.Source.Path, strings.Trim(line.word, `"`))) {
		return sourceLine{}, false
	}

	return line, true
}

func (s *sources) excerpts(name string, at site) map[int]string {
	file := sourceFile{name, at.secret}
	lines, known := s.files[file]
	if !known || at.fault.Transition { // The entry of a change may be one of the base revision.
		lines = excerpts(string(at.entry.Text(name)), s.secrets(), at.secret)
	}
	if !at.fault.Transition {
		s.files[file] = lines
	}
	return lines
}

// locate escapes a masked line, finds in it the column of the line as it was written, and shortens it around that.
func locate(written, line string, column int) sourceLine {
	escape := func(text string) string { return Plain(strings.ReplaceAll(text, "\t", " ")) }
	runes := []rune(written)
	before := escape(string(runes[:min(max(column-1, 0), len(runes))]))
	rest, found := strings.CutPrefix(escape(line), before)
	if !found {
		before = ""
	}

	runes = []rune(before)
	if len(runes) > textWidth/2 {
		before = omitted + string(runes[len(runes)-textWidth/2:])
	}

	out := sourceLine{column: utf8.RuneCountInString(before)}
	runes = []rune(rest)
	if out.column+len(runes) > textWidth {
		rest = string(runes[:textWidth-out.column]) + omitted
	}

	out.text = before + rest
	if found && !strings.HasPrefix(rest, values.Mask) {
		out.word = markedWord.FindString(rest)
	}

	return out
}
