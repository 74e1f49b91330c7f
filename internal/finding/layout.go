package finding

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Width is the column at which prose is wrapped, unless a terminal is narrower.
const Width = 100

// Only the first line of a message, note, fix or detail starts at the margin. All other lines are indented
// further, so that a quoted value cannot be mistaken for a label or for another finding.
const (
	margin = "  "
	// hangingIndent starts the continuation lines of a paragraph.
	hangingIndent = margin + "  "
	// quoteMargin starts the lines of a quoted text.
	quoteMargin = hangingIndent + "| "
	// stepIndent aligns the continuation lines of a step with the text after "1. ".
	stepIndent = hangingIndent + "   "
	// copyIndent sets off a line that the reader should copy.
	copyIndent = "  "
)

// unbreakable matches a word with the spaces before it. A short quotation such as "two words" is one word.
var unbreakable = regexp.MustCompile(`\s*("[^"]{0,80}"|\S)+`)

// startsLikeLabel matches a quoted text that could pass for a note or a fix, such as "Fix: run this".
var startsLikeLabel = regexp.MustCompile(`^(?:Fix|Or|Note|Only a warning|(?:To|If|For) [^:.]{1,60}):`)

// Layout formats the explanation for a person. The lines are printed below the field and code of the finding:
//
//	the size cannot change
//	Note: the pods keep running
//	Fix: revert the change
//	Only a warning: the release is suspended
//	Source: chart db 1.0.0
func (e Explanation) Layout() []string {
	return e.StyledLayout(Style{})
}

// Style adapts a layout to a terminal.
type Style struct {
	// Width is the column at which prose is wrapped. Zero selects the constant Width.
	Width int
	// Label highlights a label such as "Fix:". It may be nil.
	Label func(label string) string
}

// StyledLayout is Layout for a terminal.
func (e Explanation) StyledLayout(style Style) []string {
	lines := style.layOutMessage(e.Message)
	for _, note := range e.Notes {
		// The reason for a warning is printed after the fixes, under its own label.
		if note != e.Lowered {
			lines = append(lines, style.paragraph("Note", note)...)
		}
	}

	for i, fix := range e.Fixes {
		lines = append(lines, fix.layOut(style, i == 0)...)
	}

	if slices.Contains(e.Notes, e.Lowered) {
		lines = append(lines, style.paragraph("Only a warning", e.Lowered)...)
	}

	for _, detail := range e.Details {
		lines = append(lines, style.paragraph(detail.Label, detail.Text)...)
	}

	return lines
}

// layOutMessage wraps a message. Any lines after the first come from a quoted text, such as a template error,
// so they stay separate and are marked as quoted.
func (style Style) layOutMessage(message string) []string {
	message = strings.TrimSpace(message)
	first, rest, _ := strings.Cut(message, "\n")
	if startsLikeLabel.MatchString(first) {
		first = "the error says:"
		rest = message
	}

	lines := style.Wrap(margin, hangingIndent, first)
	for line := range strings.Lines(rest) {
		lines = append(lines, style.Wrap(quoteMargin, quoteMargin, line)...)
	}
	return lines
}

// paragraph wraps a text that follows a label. The label is highlighted after wrapping, because escape
// codes take no columns.
func (style Style) paragraph(label, text string) []string {
	label += ":"
	lines := style.Wrap(margin, hangingIndent, label+" "+text)
	if style.Label != nil {
		lines[0] = strings.Replace(lines[0], label, style.Label(label), 1)
	}
	return lines
}

// layOut returns the lines of a fix: its action, the line to copy and the numbered steps.
func (fix Fix) layOut(style Style, isFirst bool) []string {
	action := fix.Do
	if fix.Copy != "" || len(fix.Steps) > 0 {
		action = withColon(action)
	}

	lines := style.paragraph(fix.label(isFirst), action)
	if fix.Copy != "" {
		lines = append(lines, hangingIndent+copyIndent+Escape(fix.Copy))
	}
	for i, step := range fix.Steps {
		lines = append(lines, step.layOut(style, i+1)...)
	}
	return lines
}

// label returns the capitalized condition of a fix, such as "To accept it", or else "Fix" or "Or".
func (fix Fix) label(isFirst bool) string {
	switch {
	case fix.When != "":
		initial, size := utf8.DecodeRuneInString(fix.When)
		return string(unicode.ToUpper(initial)) + fix.When[size:]
	case isFirst:
		return "Fix"
	}
	return "Or"
}

// layOut returns the lines of a numbered step.
func (s Step) layOut(style Style, number int) []string {
	start := fmt.Sprintf("%s%d. ", hangingIndent, number)
	switch {
	case s.Copy == "":
		return style.Wrap(start, stepIndent, s.Do)
	case s.Do == "":
		return []string{start + Escape(s.Copy)}
	}

	lines := style.Wrap(start, stepIndent, withColon(s.Do))
	return append(lines, stepIndent+copyIndent+Escape(s.Copy))
}

// Wrap breaks a text between words. The first line begins with start, and the others with indent.
// A blank text gives no line.
func (style Style) Wrap(start, indent, text string) []string {
	text = Escape(strings.TrimRightFunc(text, unicode.IsSpace))
	words := unbreakable.FindAllString(text, -1)
	if len(words) == 0 {
		return nil
	}

	var lines []string
	line := start + words[0]
	for _, word := range words[1:] {
		if utf8.RuneCountInString(line+word) <= cmp.Or(style.Width, Width) {
			line += word
			continue
		}
		lines = append(lines, line)
		line = indent + strings.TrimSpace(word)
	}

	return append(lines, line)
}

// Escape keeps a text on one line. It replaces line breaks and other control characters, except tabs, with Go
// escape sequences such as \n.
func Escape(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if r == '\n' || IsControl(r) {
			escaped.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}

// IsControl reports whether a character other than a newline or a tab can move the cursor or reorder a line.
func IsControl(r rune) bool {
	isPrintableASCII := r >= ' ' && r <= '~'
	if isPrintableASCII || r == '\n' || r == '\t' {
		return false
	}
	return unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}
