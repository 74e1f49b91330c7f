package finding

import "slices"

// losesSettings reports whether the finding is about a repeated, misplaced or misspelled key.
// The settings below such a key have no effect, so other findings may report them as missing.
func (f Fault) losesSettings() bool {
	isRepeatedByUser := f.Code == FieldDuplicate && f.Template == ""
	isUnknownKey := f.Code == UnknownValue || f.Code == FieldUnknown
	return isRepeatedByUser || isUnknownKey
}

// mayLackSetting reports whether a setting that has no effect can be the reason for the finding.
func (f Fault) mayLackSetting() bool {
	if f.losesSettings() || f.OfTemplate {
		return false
	}

	return f.NeedsMoreValues() || slices.Contains([]Code{RenderFailed, NotProvided, NoRoute}, f.Code)
}

// CausesFirst moves each finding that loses settings before the first finding of its scope that may lack a setting.
// The order is otherwise kept. describe returns the finding of an item and its scope, such as its resource.
func CausesFirst[T any, Scope comparable](items []T, describe func(T) (Fault, Scope)) []T {
	firstConsequence := map[Scope]int{}
	movedBefore := map[int][]T{}
	isMoved := make([]bool, len(items))
	for i, item := range items {
		fault, scope := describe(item)
		consequence, hasConsequence := firstConsequence[scope]
		switch {
		case hasConsequence && fault.losesSettings():
			movedBefore[consequence] = append(movedBefore[consequence], item)
			isMoved[i] = true
		case !hasConsequence && fault.mayLackSetting():
			firstConsequence[scope] = i
		}
	}

	ordered := make([]T, 0, len(items))
	for i, item := range items {
		ordered = append(ordered, movedBefore[i]...)
		if !isMoved[i] {
			ordered = append(ordered, item)
		}
	}
	return ordered
}

// WithoutRepeatedRenderErrors drops the finding about a value's content or type if the chart fails on the same value.
// The chart's error is the one to keep, because it also explains why nothing is rendered. It modifies faults.
func WithoutRepeatedRenderErrors(faults []Fault) []Fault {
	failsRender := map[string]bool{}
	for _, fault := range faults {
		if fault.Code == RenderFailed && fault.Severity == Error {
			failsRender[fault.Field] = true
		}
	}

	return slices.DeleteFunc(faults, func(fault Fault) bool {
		isAboutValue := fault.Code == SettingInvalid || fault.Code == TableReplaced
		return isAboutValue && failsRender[fault.Field]
	})
}
