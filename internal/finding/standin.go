package finding

import "slices"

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

// StandInOnce returns a copy of the findings of one answer, in which only the first says that its chart is a stand-in.
func StandInOnce(faults []Fault) []Fault {
	out := slices.Clone(faults)
	said := false
	for i, f := range out {
		out[i].StandIn = f.StandIn && !said
		said = said || f.StandIn
	}
	return out
}
