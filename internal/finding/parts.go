package finding

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Fix is one way to resolve a finding. Its parts are kept separate so that it can be printed on one line or
// laid out for a person. All texts are clauses without a capital letter or a full stop.
type Fix struct {
	// When is an optional condition or purpose, such as "if you emptied the database".
	When string
	// Do is the action, such as "add the annotation".
	Do string
	// Copy is one line for the reader to copy, such as a command or an annotation. It is never wrapped.
	Copy string
	// Steps are a procedure, which is printed with numbers.
	Steps []Step
	// ClosesGap marks advice on how to get a skipped check to run. AsGap sets it.
	ClosesGap bool
}

// Step is one action of a procedure.
type Step struct {
	// Do is the action, such as "expand each PVC".
	Do string
	// Copy is one line for the reader to copy.
	Copy string
}

// Detail says where a finding comes from, such as a template or a rendered object.
type Detail struct {
	// Label is a constant, capitalized word such as "Source".
	Label string `mask:"-"`
	// Text must be clear without the label, because the one-line form leaves the label out.
	Text string
}

// Advise returns the finding with one more fix that is a single clause, such as "revert the change".
// The first fix is stored in Remedy, and later ones in Fixes. An empty remedy adds nothing.
func (f Fault) Advise(remedy string) Fault {
	if f.Remedy != "" || len(f.Fixes) > 0 {
		return f.WithFix(Fix{Do: remedy})
	}

	f.Remedy = remedy
	return f
}

// WithFix returns the finding with further fixes. It skips a fix that has no action.
func (f Fault) WithFix(fixes ...Fix) Fault {
	for _, fix := range fixes {
		hasAction := fix.Do != "" || fix.Copy != "" || len(fix.Steps) > 0
		if hasAction {
			// Copies of a Fault share their slices. Clip keeps append from writing into another copy.
			f.Fixes = append(slices.Clip(f.Fixes), fix)
		}
	}
	return f
}

// WithoutFixes returns the finding without any advice.
func (f Fault) WithoutFixes() Fault {
	f.Remedy = ""
	f.Fixes = nil
	return f
}

// AllFixes returns the Remedy and the Fixes as one list.
func (f Fault) AllFixes() []Fix {
	if f.Remedy == "" {
		return slices.Clone(f.Fixes)
	}
	return append([]Fix{{Do: f.Remedy}}, f.Fixes...)
}

// WithNote returns the finding with one more note. An empty note adds nothing.
func (f Fault) WithNote(note string) Fault {
	if note != "" {
		f.Notes = append(slices.Clip(f.Notes), note)
	}
	return f
}

// WithDetail returns the finding with one more detail. An empty text adds nothing.
func (f Fault) WithDetail(label, text string) Fault {
	if text != "" {
		f.Details = append(slices.Clip(f.Details), Detail{Label: label, Text: text})
	}
	return f
}

// WithSource returns the finding with the chart, template or schema that it comes from.
func (f Fault) WithSource(source string) Fault { return f.WithDetail("Source", source) }

// AndOthers returns the finding with a count of n similar problems that are not reported separately.
func (f Fault) AndOthers(n int) Fault {
	if n > 0 {
		f.Others = n
	}
	return f
}

// AsGap returns the finding marked as a gap, which is a notice that a check could not be made.
// The remedy says how to get the check to run.
func (f Fault) AsGap(cause Cause, remedy string) Fault {
	f.Unchecked = cause
	return f.WithFix(Fix{Do: remedy, ClosesGap: true})
}

// GapRemedy returns the advice for the summary of skipped checks. That is the remedy last passed to AsGap,
// or all fixes if there is no such remedy.
func (f Fault) GapRemedy() string {
	for _, fix := range slices.Backward(f.Fixes) {
		if fix.ClosesGap {
			return fix.text()
		}
	}
	return f.RemedyText()
}

// WithText returns the finding with one message in place of all its printed parts.
func (f Fault) WithText(message string) Fault {
	f.Message = message
	f.Notes = nil
	f.Details = nil
	f.Others = 0
	return f.WithoutFixes()
}

// MapText returns a copy of the finding with change applied to every printed part, for example to mask secrets.
// Empty parts stay empty. The Field and the Object, which locate the finding, stay as they are.
func (f Fault) MapText(change func(string) string) Fault {
	for _, text := range []*string{&f.Message, &f.Remedy, &f.Lowered} {
		if *text != "" {
			*text = change(*text)
		}
	}

	f.Notes = values.MaskAll(f.Notes, change)
	f.Fixes = values.MaskAll(f.Fixes, change)
	f.Details = values.MaskAll(f.Details, change)
	return f
}
