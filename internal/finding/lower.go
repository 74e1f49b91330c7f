package finding

import (
	"slices"
	"strings"
)

// Doubt is the reason why a finding is reported as a warning instead of an error. An error must be certain, so a
// check that cannot be sure passes a Doubt to Fault.Lower. Create one with Because, Unless or If.
type Doubt struct {
	// Reason is a clause without a capital letter or a full stop.
	Reason string
	// isCondition means that Reason is appended to the message, which would claim too much without it.
	isCondition bool
}

// Because returns a reason that is added as a note, as in "is wrong; it may change".
func Because(reason string) Doubt {
	return Doubt{Reason: reason}
}

// Unless returns a reason that adds an exception to the message, as in "is wrong, unless it moved".
func Unless(condition string) Doubt {
	return Doubt{Reason: "unless " + condition, isCondition: true}
}

// If returns a reason that adds a condition to the message, as in "is wrong, if both apply".
func If(condition string) Doubt {
	return Doubt{Reason: "if " + condition, isCondition: true}
}

// Lower turns an error into a warning and adds the reason to its text. No other code lowers a severity.
// A finding that is already a warning gets the text too, but keeps its original WarningReason.
func (f Fault) Lower(doubt Doubt) Fault {
	f = f.WithDoubt(doubt)
	if f.Severity == Error {
		f.Severity = Warning
		f.Lowered = doubt.Reason
	}
	return f
}

// WithDoubt adds the reason to the text of the finding, and keeps its severity.
func (f Fault) WithDoubt(doubt Doubt) Fault {
	switch {
	case strings.Contains(f.Statement(), doubt.Reason):
		return f
	case doubt.isCondition:
		f.Message += ", " + doubt.Reason
		return f
	default:
		return f.WithNote(doubt.Reason)
	}
}

// LowerUnlessLoss is Lower for a check that no later check backs up. A loss gets the reason, but stays an error.
func (f Fault) LowerUnlessLoss(doubt Doubt) Fault {
	if f.IsLoss() {
		return f.WithDoubt(doubt)
	}
	return f.Lower(doubt)
}

// Soften lowers every error that isUncertain selects. It modifies the slice in place and returns it.
func Soften(faults []Fault, doubt Doubt, isUncertain func(Fault) bool) []Fault {
	for i, fault := range faults {
		if fault.Severity == Error && isUncertain(fault) {
			faults[i] = fault.Lower(doubt)
		}
	}
	return faults
}

// WarningReason returns the reason why Lower turned the finding into a warning.
// It is empty for an error, and for a finding that was a warning from the start.
func (f Fault) WarningReason() string {
	if f.Severity != Warning {
		return ""
	}

	// If masking has changed the reason in the text, the original reason would reveal the secret.
	if !strings.Contains(f.Text(), f.Lowered) {
		return "[masked]"
	}
	return f.Lowered
}

// WithoutReason returns the finding without the note that Lower added to it.
func (f Fault) WithoutReason() Fault {
	isReason := func(note string) bool { return note == f.Lowered }
	f.Notes = slices.DeleteFunc(slices.Clone(f.Notes), isReason)
	return f
}
