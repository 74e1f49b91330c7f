package finding

import (
	"cmp"
	"slices"
)

// Verdict is the result of checking one object. The object is refused if any of its faults is an error.
type Verdict struct {
	// Faults are the errors and warnings that the checks found.
	Faults []Fault
	// Unfinished means that a check ran out of time, so that another attempt may find more faults.
	Unfinished bool
}

// Add appends faults to the verdict.
func (v *Verdict) Add(faults ...Fault) { v.Faults = append(v.Faults, faults...) }

// Refused reports whether the verdict contains an error.
func (v Verdict) Refused() bool { return Refused(v.Faults) }

// Refused reports whether at least one of the faults is an error.
func Refused(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool { return f.Severity == Error })
}

// Errors returns the faults that refuse the object.
func (v Verdict) Errors() []Fault { return v.filterBySeverity(Error) }

// Warnings returns the faults that let the object pass.
func (v Verdict) Warnings() []Fault { return v.filterBySeverity(Warning) }

func (v Verdict) filterBySeverity(severity Severity) []Fault {
	var matching []Fault
	for _, fault := range v.Faults {
		if fault.Severity == severity {
			matching = append(matching, fault)
		}
	}
	return matching
}

// Sorted returns a verdict with the faults sorted and without duplicates, so that the output does not depend on
// the order in which the checks ran. Unfinished is not carried over.
func (v Verdict) Sorted() Verdict {
	faults := slices.Clone(v.Faults)
	slices.SortStableFunc(faults, compareFaults)
	faults = slices.CompactFunc(faults, func(a, b Fault) bool { return compareFaults(a, b) == 0 })
	return Verdict{Faults: faults}
}

// compareFaults puts errors before warnings, and then orders by field, code and text.
func compareFaults(a, b Fault) int {
	order := cmp.Or(
		cmp.Compare(a.Severity, b.Severity),
		cmp.Compare(a.Field, b.Field),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Message, b.Message),
	)
	if order != 0 {
		return order
	}

	// Building the full text allocates, so it is only used to break ties.
	return cmp.Compare(a.Explanation().Text(), b.Explanation().Text())
}
