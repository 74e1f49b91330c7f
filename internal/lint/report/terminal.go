package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The ANSI codes of the text styles.
const (
	bold       = "1"
	cyan       = "36"
	boldRed    = "1;31"
	boldYellow = "1;33"
)

// writeTerminal prints findings for a person, in the style of a compiler. Each finding has a heading with its
// position, the source line with a marker below the affected word, and an explanation.
//
// The notes about stand-in charts, which imitate a published chart, are left to the summary.
func writeTerminal(r *report, w io.Writer) {
	for _, result := range withoutRepeatedCharts(byCause(r.results)) {
		r.writeHeading(w, result)
		if source, found := r.findSourceLine(result); found {
			r.writeSource(w, result.Line, source)
		}
		r.writeExplanation(w, result)
		printf(w, "\n")
	}
}

// writeHeading prints "FILE:LINE:COLUMN: SEVERITY: RESOURCE [CODE]".
func (r *report) writeHeading(w io.Writer, result Line) {
	position := fmt.Sprintf("%s:%d:%d", oneLine(result.File), result.Line, result.Column)
	severity := r.styled(severityStyle(result.Severity), result.Severity)

	resource := ""
	if result.Resource != nil {
		resource = oneLine(result.Resource.String()) + " "
	}

	printf(w, "%s: %s: %s[%s]\n", r.styled(bold, position), severity, resource, result.Code)
}

// writeSource quotes a source line, and marks the word that the finding points at:
//
//	2 |   tag: v1
//	  |   ^^^
func (r *report) writeSource(w io.Writer, lineNumber int, source sourceLine) {
	gutter := fmt.Sprintf("%6d |", lineNumber)
	printf(w, "%s %s\n", r.styled(cyan, gutter), source.text)
	if source.word == "" {
		return
	}

	emptyGutter := fmt.Sprintf("%*s", len(gutter), "|")
	indent := strings.Repeat(" ", source.column)
	marker := strings.Repeat("^", utf8.RuneCountInString(source.word))
	printf(w, "%s %s%s\n", r.styled(cyan, emptyGutter), indent, r.styled(bold, marker))
}

// writeExplanation prints the field, the message and the fixes of a finding.
func (r *report) writeExplanation(w io.Writer, result Line) {
	if result.Field != "" {
		printf(w, "* %s\n", r.styled(bold, oneLine(result.Field)))
	}

	styleLabel := func(label string) string { return r.styled(cyan, label) }
	for _, line := range result.explanation.StyledLayout(finding.Style{Width: r.Width, Label: styleLabel}) {
		printf(w, "%s\n", escapeCICommands(line))
	}
}

// writeExplainHint names the command that explains a code. Its example is the first error, or else the first warning.
func (r *report) writeExplainHint(w io.Writer) {
	if len(r.results) == 0 {
		return
	}

	example := r.results[0]
	isError := func(result Line) bool { return result.Severity == finding.Error.String() }
	if i := slices.IndexFunc(r.results, isError); i >= 0 {
		example = r.results[i]
	}
	printf(w, "To look up a code, run: portcullis explain %s\n", example.Code)
}

// styled applies a style to text if the report allows colours.
func (r *report) styled(style, text string) string {
	if !r.Colour {
		return text
	}
	return applyStyle(style, text)
}

func applyStyle(style, text string) string {
	return "\x1b[" + style + "m" + text + "\x1b[0m"
}

func severityStyle(severity string) string {
	if severity == finding.Warning.String() {
		return boldYellow
	}
	return boldRed
}
