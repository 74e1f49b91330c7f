package finding

import (
	"fmt"
	"slices"
	"strings"
)

// Explanation holds the printed parts of a finding and nothing else. Every form of output is derived from
// it: Text joins the parts on one line, and Layout arranges them on several lines for a person.
type Explanation struct {
	// Message says what is wrong.
	Message string
	// Notes are further facts.
	Notes []string
	// Lowered tells which of the Notes, if any, is the reason why the finding is only a warning.
	Lowered string
	// Fixes are alternatives, the safest first.
	Fixes []Fix
	// Details say where the finding comes from.
	Details []Detail
}

// Explanation returns the printed parts of the finding.
func (f Fault) Explanation() Explanation {
	e := Explanation{Message: f.Message, Notes: f.Notes, Fixes: f.AllFixes(), Details: f.Details}
	if f.Severity == Warning {
		e.Lowered = f.Lowered
	}
	if f.Others > 0 {
		e = e.WithDetail("Count", fmt.Sprintf("this and %d more like it", f.Others))
	}
	return e
}

// Text returns all parts of the finding on one line. Only a quoted text, such as a template error, can
// contain a line break.
func (f Fault) Text() string {
	if f.StandIn {
		return f.Explanation().Text() + StandInNote
	}
	return f.Explanation().Text()
}

// Statement is Text without the fixes and without the note about a stand-in chart.
func (f Fault) Statement() string { return f.WithoutFixes().Explanation().Text() }

// RemedyText returns all fixes on one line. It is empty for a finding without a fix.
func (f Fault) RemedyText() string { return Explanation{Fixes: f.AllFixes()}.RemedyText() }

// Line returns the fault in the form "field: text [Code]".
func (f Fault) Line() string {
	return joinNonEmpty(": ", f.Field, f.Text()+" ["+string(f.Code)+"]")
}

// WithDetail returns the explanation with one more detail.
func (e Explanation) WithDetail(label, text string) Explanation {
	e.Details = append(slices.Clip(e.Details), Detail{Label: label, Text: text})
	return e
}

// Text returns the one-line form: "message; note; fix (detail)".
func (e Explanation) Text() string {
	var text strings.Builder
	text.WriteString(joinNonEmpty("; ", e.Message, strings.Join(e.Notes, "; "), e.RemedyText()))
	for _, detail := range e.Details {
		text.WriteString(" (" + detail.Text + ")")
	}
	return text.String()
}

// RemedyText returns all fixes on one line.
func (e Explanation) RemedyText() string {
	var text strings.Builder
	for i, fix := range e.Fixes {
		if i > 0 {
			text.WriteString(fixSeparator(e.Fixes[i-1], fix))
		}
		text.WriteString(fix.text())
	}
	return text.String()
}

// fixSeparator returns the words between two fixes. Only a plain clause is followed by a comma, which would
// otherwise seem to continue a condition, a command or a list of steps.
func fixSeparator(previous, next Fix) string {
	if next.When != "" {
		return "; "
	}

	isPlainClause := previous.When == "" && previous.Copy == "" && len(previous.Steps) == 0
	if isPlainClause {
		return ", or "
	}
	return "; or "
}

// text returns the fix on one line, such as "resize it yourself: (1) expand each PVC; (2) run kubectl ...".
func (fix Fix) text() string {
	action := joinNonEmpty(" ", fix.Do, fix.Copy)
	text := joinNonEmpty(", ", fix.When, action)
	if len(fix.Steps) == 0 {
		return text
	}

	steps := make([]string, len(fix.Steps))
	for i, step := range fix.Steps {
		steps[i] = fmt.Sprintf("(%d) %s", i+1, joinNonEmpty(" ", step.Do, step.Copy))
	}
	return joinNonEmpty(" ", withColon(text), strings.Join(steps, "; "))
}

func joinNonEmpty(separator string, texts ...string) string {
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	return strings.Join(texts, separator)
}

// withColon appends a colon to a text, unless the text is empty or already ends in a colon.
func withColon(text string) string {
	if text == "" || strings.HasSuffix(text, ":") {
		return text
	}
	return text + ":"
}
