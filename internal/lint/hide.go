package lint

// HideReason says why a finding is not reported. The values are keys of the JSON summary.
type HideReason string

const (
	// Existing findings are in the base revision too.
	Existing HideReason = "existing"
	// Ignored findings match an ignore, or have a code that the configuration turns off.
	Ignored HideReason = "ignored"
	// Minor warnings are counted in a note of an overview.
	Minor HideReason = "minor"
	// NotApplied warnings are about a file that no cluster gets.
	NotApplied HideReason = "notApplied"
	// CheckedWithOverlay findings are about a base by itself. The build of its overlay decides.
	CheckedWithOverlay HideReason = "checkedWithOverlay"
	// UsedElsewhere is a key that one chart does not read, and that has another reader or purpose.
	UsedElsewhere HideReason = "usedElsewhere"
	// ProvidedElsewhere is an object that no file has, and that the cluster gets in another way.
	ProvidedElsewhere HideReason = "providedElsewhere"
	// Replaced findings gave way to a later check that knows more about the same thing.
	Replaced HideReason = "replaced"
	// ForValidate findings do not concern a command that prints objects or values.
	ForValidate HideReason = "forValidate"
)

// Hide is the only place where an entry loses a finding. It records the reason for each one that a
// function chooses, by its index before the call, and returns their number.
func (e *Entry) Hide(why HideReason, chosen func(i int, f Finding) bool) int {
	var kept []Finding
	for i, f := range e.Findings {
		if chosen(i, f) {
			e.Hidden = append(e.Hidden, why)
		} else {
			kept = append(kept, f)
		}
	}
	hidden := len(e.Findings) - len(kept)
	e.Findings = kept
	return hidden
}
