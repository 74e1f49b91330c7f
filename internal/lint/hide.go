package lint

// HideReason says why a finding is left out of the report. The JSON summary counts hidden findings by these
// values, so that no finding disappears without a trace.
type HideReason string

const (
	// Existing means that the base revision has the finding too, so the change did not cause it.
	Existing HideReason = "existing"
	// Ignored means that the finding matches an ignore rule, or that the configuration turns its code off.
	Ignored HideReason = "ignored"
	// Minor means that a check of the whole repository only counts the warning in its summary.
	Minor HideReason = "minor"
	// NotApplied means that the warning is about a file that is applied to no cluster.
	NotApplied HideReason = "notApplied"
	// CheckedWithOverlay means that the finding is about a Kustomize base, whose overlay is checked instead.
	CheckedWithOverlay HideReason = "checkedWithOverlay"
	// UsedElsewhere means that a values key is unknown to one chart, but has another reader or purpose.
	UsedElsewhere HideReason = "usedElsewhere"
	// ProvidedElsewhere means that an object is missing from the files, but reaches the cluster in another way.
	ProvidedElsewhere HideReason = "providedElsewhere"
	// Replaced means that a later check knows more about the same problem.
	Replaced HideReason = "replaced"
	// ForValidate means that the finding matters to "portcullis validate", but not to the running command,
	// which only prints objects or values.
	ForValidate HideReason = "forValidate"
)

// Hide removes the findings that shouldHide selects, records the reason for each, and returns their number.
// The index passed to shouldHide is the finding's index before the call.
//
// All code removes findings through Hide, so that the counts in the summary are complete.
func (e *Entry) Hide(reason HideReason, shouldHide func(i int, f Finding) bool) int {
	var kept []Finding
	for i, f := range e.Findings {
		if shouldHide(i, f) {
			e.Hidden = append(e.Hidden, reason)
		} else {
			kept = append(kept, f)
		}
	}

	hiddenCount := len(e.Findings) - len(kept)
	e.Findings = kept
	return hiddenCount
}
