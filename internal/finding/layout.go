package finding

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Width is the column at which prose is wrapped.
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
	return e.StyledLayout(func(label string) string { return label })
}

// LabelStyle highlights a label such as "Fix:".
type LabelStyle func(label string) string

// StyledLayout is Layout with highlighted labels.
func (e Explanation) StyledLayout(style LabelStyle) []string {
	lines := layOutMessage(e.Message)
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
func layOutMessage(message string) []string {
	message = strings.TrimSpace(message)
	first, rest, _ := strings.Cut(message, "\n")
	if startsLikeLabel.MatchString(first) {
		first = "the error says:"
		rest = message
	}

	lines := wrap(margin, hangingIndent, first)
	for line := range strings.Lines(rest) {
		lines = append(lines, wrap(quoteMargin, quoteMargin, line)...)
	}
	return lines
}

// paragraph wraps a text that follows a label. The style is applied after wrapping, because its escape
// codes take no columns.
func (style LabelStyle) paragraph(label, text string) []string {
	label += ":"
	lines := wrap(margin, hangingIndent, label+" "+text)
	lines[0] = strings.Replace(lines[0], label, style(label), 1)
	return lines
}

// layOut returns the lines of a fix: its action, the line to copy and the numbered steps.
func (fix Fix) layOut(style LabelStyle, isFirst bool) []string {
	action := fix.Do
	if fix.Copy != "" || len(fix.Steps) > 0 {
		action = withColon(action)
	}

	lines := style.paragraph(fix.label(isFirst), action)
	if fix.Copy != "" {
		lines = append(lines, hangingIndent+copyIndent+Escape(fix.Copy))
	}
	for i, step := range fix.Steps {
		lines = append(lines, step.layOut(i+1)...)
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
func (s Step) layOut(number int) []string {
	start := fmt.Sprintf("%s%d. ", hangingIndent, number)
	switch {
	case s.Copy == "":
		return wrap(start, stepIndent, s.Do)
	case s.Do == "":
		return []string{start + Escape(s.Copy)}
	}

	lines := wrap(start, stepIndent, withColon(s.Do))
	return append(lines, stepIndent+copyIndent+Escape(s.Copy))
}

// wrap breaks a text between words. The first line begins with start, and the others with indent.
// A blank text gives no line.
func wrap(start, indent, text string) []string {
	text = Escape(strings.TrimRightFunc(text, unicode.IsSpace))
	words := unbreakable.FindAllString(text, -1)
	if len(words) == 0 {
		return nil
	}

	var lines []string
	line := start + words[0]
	for _, word := range words[1:] {
		if utf8.RuneCountInString(line+word) <= Width {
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
