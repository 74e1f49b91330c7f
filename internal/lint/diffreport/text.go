package diffreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// The styles that only the text format uses. Severities and kinds of change are style names too.
const (
	styleNone  = ""
	styleTitle = "title"
	styleField = "field"
)

// formatText returns a diff for a terminal or a CI log. It shows the findings, the changed images and restarts,
// the changed objects of each release, and finally a summary.
func formatText(change *compare.Diff, options Options) string {
	var w textWriter
	if options.Colour {
		w.ansiCodes = map[string]string{
			styleTitle:   "1",  // bold
			styleField:   "36", // cyan
			styleAdded:   "32", // green
			styleRemoved: "31", // red
			"error":      "31", // red
			"warning":    "33", // yellow
		}
	}

	for _, hazard := range slices.Concat(hazards(change), notChecked(change)) {
		if options.Terminal {
			w.writeFullFinding(hazard, options.Width)
		} else {
			w.writeCompactFinding(hazard)
		}
		w.WriteString("\n")
	}

	for _, list := range overviewLists(change) {
		w.writeList(list)
	}
	for _, release := range change.Releases {
		w.writeRelease(release)
	}
	w.writeSummary(change)

	return w.String()
}

// textWriter builds indented and optionally coloured lines.
type textWriter struct {
	strings.Builder
	// ansiCodes maps a style to its ANSI code. It is nil if colours are off.
	ansiCodes map[string]string
}

// writeFullFinding writes a finding over several lines, for a person at a terminal.
func (w *textWriter) writeFullFinding(hazard compare.Hazard, width int) {
	heading := fmt.Sprintf("%s: %s: [%s]", formatPosition(hazard), hazard.Severity, hazard.Code)
	w.writeLine(0, hazard.Severity, heading)

	for _, line := range wrappedDescription(hazard, width) {
		w.writeLine(0, styleNone, line)
	}
}

// writeCompactFinding writes a finding on one line and its remedy on the next, for a log.
func (w *textWriter) writeCompactFinding(hazard compare.Hazard) {
	description := oneLineDescription(hazard)
	line := fmt.Sprintf("%s: %s: %s [%s]", formatPosition(hazard), hazard.Severity, description, hazard.Code)
	w.writeLine(0, hazard.Severity, line)

	if hazard.Remedy != "" {
		w.writeLine(1, styleNone, hazard.Remedy)
	}
}

func (w *textWriter) writeList(list titledList) {
	w.writeLine(0, styleTitle, list.Title)
	for _, item := range list.Items {
		w.writeLine(1, styleNone, item)
	}
	w.WriteString("\n")
}

func (w *textWriter) writeRelease(release compare.Release) {
	w.writeLine(0, styleTitle, releaseTitle(release))
	for _, object := range release.Objects {
		w.writeLine(1, object.Change, object.Change+" "+object.String())
		for _, field := range object.Fields {
			w.writeField(field)
		}
	}
	w.WriteString("\n")
}

func (w *textWriter) writeField(field compare.Field) {
	w.writeLine(2, styleField, fieldHeading(field))
	for _, line := range field.Lines {
		style := diffLineStyle(line)
		if style == styleContext {
			// CI runners skip leading spaces when they look for commands, so the line needs a visible prefix.
			line = "|" + strings.TrimPrefix(line, " ")
		}
		w.writeLine(3, style, line)
	}
}

// writeSummary writes the notes about changed files and charts, followed by the totals.
func (w *textWriter) writeSummary(change *compare.Diff) {
	for _, line := range change.Paths.Lines() {
		w.writeLine(0, styleNone, line.String())
	}
	if sentence := standInSentence(change); sentence != "" {
		w.writeLine(0, styleNone, sentence)
	}
	w.writeLine(0, styleNone, summaryLine(change))
}

// writeLine escapes text and writes it as one line, indented by two spaces per level.
func (w *textWriter) writeLine(indentLevel int, style, text string) {
	text = plainLine(text)
	if code := w.ansiCodes[style]; code != "" {
		text = "\x1b[" + code + "m" + text + "\x1b[0m"
	}
	w.WriteString(strings.Repeat("  ", indentLevel) + text + "\n")
}
