package finding

import (
	"fmt"
	"slices"
	"strings"
)

// Explanation holds the printed parts of a finding and nothing else. Every form of output is derived from it.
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

// Text returns all parts of the finding on one line. Only a text that it quotes can have a line break.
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

// Line returns the fault as one text: field, message, code.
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
			text.WriteString(separator(e.Fixes[i-1], fix))
		}
		text.WriteString(fix.text())
	}
	return text.String()
}

// separator returns the words between two fixes. After a condition or a procedure, a comma would seem to continue it.
func separator(previous, next Fix) string {
	switch {
	case next.When != "":
		return "; "
	case previous.When == "" && previous.Copy == "" && len(previous.Steps) == 0:
		return ", or "
	}
	return "; or "
}

func (fix Fix) text() string {
	text := joinNonEmpty(", ", fix.When, joinNonEmpty(" ", fix.Do, fix.Copy))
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
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), separator)
}

// withColon ends a text that introduces something.
func withColon(text string) string {
	if text == "" || strings.HasSuffix(text, ":") {
		return text
	}
	return text + ":"
}
