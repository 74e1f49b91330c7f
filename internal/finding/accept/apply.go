package accept

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Accepts reports whether the list names a finding, and that finding can be accepted.
func (l List) Accepts(fault finding.Fault) bool {
	return isAcceptable(fault) && slices.ContainsFunc(l.lines, func(line line) bool { return line.names(fault) })
}

// Apply returns the findings without the accepted warnings, and with the accepted errors lowered to warnings.
// Those stay, so that an administrator sees every refusal that was overridden.
func (l List) Apply(faults []finding.Fault) []finding.Fault {
	var remaining []finding.Fault
	for _, fault := range faults {
		switch {
		case !l.Accepts(fault):
			remaining = append(remaining, fault)
		case isError(fault):
			remaining = append(remaining, lower(fault))
		}
	}
	return remaining
}

// lower gives an accepted error the same text whether or not it was lowered for another reason before.
func lower(fault finding.Fault) finding.Fault {
	fault = fault.WithoutReason()
	fault.Severity = finding.Error
	return fault.Lower(finding.Because("this error is accepted by the annotation " + Annotation))
}

// Except returns the list without the entries that name one of the given findings. Those entries count as invalid.
func (l List) Except(faults []finding.Fault) List {
	rest := List{invalid: slices.Clone(l.invalid)}
	for _, line := range l.lines {
		if slices.ContainsFunc(faults, line.names) {
			rest.invalid = append(rest.invalid, line.unacceptableWarning())
		} else {
			rest.lines = append(rest.lines, line)
		}
	}
	return rest
}

// Warnings returns a warning for each line that accepts none of a resource's findings.
// mayBeMissed selects the entries whose finding the review may have missed, which are not reported as unused.
func (l List) Warnings(faults []finding.Fault, mayBeMissed func(Entry) bool) []finding.Fault {
	warnings := slices.Clone(l.invalid)
	for _, line := range l.lines {
		isAccepted := func(fault finding.Fault) bool { return line.names(fault) && isAcceptable(fault) }
		mayBeWithheld := func(fault finding.Fault) bool { return fault.Code == line.Code && fault.Field == wholeSpec }

		switch {
		case slices.ContainsFunc(faults, isAccepted):
		case slices.ContainsFunc(faults, line.names):
			warnings = append(warnings, line.unacceptableWarning())
		case !mayBeMissed(line.Entry) && !slices.ContainsFunc(faults, mayBeWithheld):
			problem := fmt.Sprintf("the operator reports no %s at its field", line.Code)
			warnings = append(warnings, lineWarning(finding.AcceptUnused, line.number, problem, "remove the line"))
		}
	}
	return warnings
}

func (e Entry) names(fault finding.Fault) bool {
	namesSetting := fault.Setting != "" && e == ForSetting(fault)
	return namesSetting || (fault.Code == e.Code && fault.Field == e.Field)
}

func (l line) unacceptableWarning() finding.Fault {
	problem := fmt.Sprintf("the %s at its field is an error, is about a change, or guards data", l.Code)
	return invalidLine(l.number, problem, "correct the finding, and remove the line")
}
