package finding

import "slices"

// A stand-in chart is a small imitation of a published chart. It can refuse valid values and accept invalid
// ones, so the output must tell the reader when a finding comes from it.
const (
	// StandInNote ends the one-line text of a finding that comes from a stand-in chart.
	StandInNote = " (stand-in chart, not the published one)"
	// StandInSentence follows a list of findings that are laid out for a person.
	StandInSentence = "Checked with a stand-in chart, not the published one."
)

// FromStandIn reports whether at least one finding comes from a stand-in chart.
func FromStandIn(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool { return f.StandIn })
}

// StandInOnce returns a copy of the findings in which only the first stand-in finding keeps its mark, so that a
// response does not repeat StandInNote on every line.
func StandInOnce(faults []Fault) []Fault {
	result := slices.Clone(faults)

	alreadyMarked := false
	for i, fault := range faults {
		if alreadyMarked {
			result[i].StandIn = false
		} else {
			alreadyMarked = fault.StandIn
		}
	}

	return result
}
