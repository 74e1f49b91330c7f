package finding

import (
	"slices"
	"strings"
)

// Doubt says why a finding that would be an error is only a warning.
type Doubt struct {
	// Reason is a clause without a capital letter or a full stop.
	Reason string
	// isCondition says that the Reason continues the message, which would claim too much without it.
	isCondition bool
}

// Because returns a reason that becomes a note of the finding.
func Because(reason string) Doubt { return Doubt{Reason: reason} }

// Unless returns the reason that a condition may prevent what a message says.
func Unless(condition string) Doubt { return Doubt{Reason: "unless " + condition, isCondition: true} }

// If returns the reason that what a message says happens only under a condition.
func If(condition string) Doubt { return Doubt{Reason: "if " + condition, isCondition: true} }

// Lower is the only place where an error becomes a warning. It records the reason, and adds it to a
// finding that does not have it yet. A finding that is a warning already gets the words, and keeps
// the reason for which it is one.
func (f Fault) Lower(why Doubt) Fault {
	switch {
	case strings.Contains(f.Statement(), why.Reason):
	case why.isCondition:
		f.Message += ", " + why.Reason
	default:
		f = f.WithNote(why.Reason)
	}

	if f.Severity == Error {
		f.Severity = Warning
		f.Lowered = why.Reason
	}
	return f
}

// Soften lowers the errors that are uncertain, in place.
func Soften(faults []Fault, why Doubt, uncertain func(Fault) bool) []Fault {
	for i, f := range faults {
		if f.Severity == Error && uncertain(f) {
			faults[i] = f.Lower(why)
		}
	}
	return faults
}

// WarningReason returns why a warning is not an error, as its text has it. It is empty for an
// error, and for a finding that its check reports as a warning. Where a mask has changed the text,
// the reason is masked whole, so that it shows no more than that.
func (f Fault) WarningReason() string {
	switch {
	case f.Severity != Warning:
		return ""
	case strings.Contains(f.Text(), f.Lowered):
		return f.Lowered
	}
	return "[masked]"
}

// WithoutReason returns the finding without the note that Lower added to it.
func (f Fault) WithoutReason() Fault {
	f.Notes = slices.DeleteFunc(slices.Clone(f.Notes), func(note string) bool { return note == f.Lowered })
	return f
}
