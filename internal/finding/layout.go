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

// Only the first line of a part starts at the margin, so a quoted value cannot pass for a label or a finding.
const (
	margin      = "  "
	hanging     = margin + "  "
	quoteMargin = hanging + "| "
	stepHanging = hanging + "   "
	copyIndent  = "  "
)

// unbreakable matches a word with the spaces before it. A short quotation counts as one word.
var unbreakable = regexp.MustCompile(`\s*("[^"]{0,80}"|\S)+`)

// Layout returns the indented lines that a person reads below the field and the code of a finding:
// what is wrong, each fix, and the source last.
func (e Explanation) Layout() []string {
	return e.StyledLayout(func(label string) string { return label })
}

// LabelStyle highlights a label such as "Fix:".
type LabelStyle func(label string) string

// StyledLayout is Layout with highlighted labels.
func (e Explanation) StyledLayout(style LabelStyle) []string {
	lines := layOutMessage(e.Message)
	for _, note := range e.Notes {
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

// layOutMessage keeps the lines of a quoted text, such as the error of a template, and marks them as quoted.
func layOutMessage(message string) []string {
	first, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")

	lines := wrap(margin, hanging, first)
	for line := range strings.Lines(rest) {
		lines = append(lines, wrap(quoteMargin, quoteMargin, line)...)
	}
	return lines
}

// paragraph wraps a text that follows a label. The style comes last, because its escape codes take no columns.
func (style LabelStyle) paragraph(label, text string) []string {
	label += ":"
	lines := wrap(margin, hanging, label+" "+text)
	lines[0] = strings.Replace(lines[0], label, style(label), 1)
	return lines
}

func (fix Fix) layOut(style LabelStyle, isFirst bool) []string {
	action := fix.Do
	if fix.Copy != "" || len(fix.Steps) > 0 {
		action = withColon(action)
	}

	lines := style.paragraph(fix.label(isFirst), action)
	if fix.Copy != "" {
		lines = append(lines, hanging+copyIndent+Escape(fix.Copy))
	}
	for i, step := range fix.Steps {
		lines = append(lines, step.layOut(i+1)...)
	}
	return lines
}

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

func (s Step) layOut(number int) []string {
	start := fmt.Sprintf("%s%d. ", hanging, number)
	switch {
	case s.Copy == "":
		return wrap(start, stepHanging, s.Do)
	case s.Do == "":
		return []string{start + Escape(s.Copy)}
	}
	return append(wrap(start, stepHanging, withColon(s.Do)), stepHanging+copyIndent+Escape(s.Copy))
}

// wrap breaks a text between words. The first line begins with start, and the others with indent.
// A blank text gives no line.
func wrap(start, indent, text string) []string {
	words := unbreakable.FindAllString(Escape(strings.TrimRightFunc(text, unicode.IsSpace)), -1)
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

// Escape keeps a text on one line. It writes line breaks and all other control characters but the tab as Go does.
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
