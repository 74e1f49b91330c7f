package admit

import (
	"iter"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
)

// withoutRepeatedFieldErrors drops the findings that only repeat an error in one of the resource's own fields.
//
// Chart values are derived from fields such as spec.hostname. If the CRD or a rule refuses the field, the chart often
// refuses the derived value too, and the user would read about one mistake twice.
func withoutRepeatedFieldErrors(fieldVerdict finding.Verdict, faults []finding.Fault) []finding.Fault {
	index := indexFieldErrors(fieldVerdict)
	return slices.DeleteFunc(slices.Clone(faults), index.isRepeatedBy)
}

// fieldErrorIndex records which of the resource's fields already have an error.
type fieldErrorIndex struct {
	// refused contains each field that has an error.
	refused map[string]bool
	// refusedOrParent contains the refused fields and all their parents.
	refusedOrParent map[string]bool
	// valuesMisplaced is true if chart values were written outside spec.chart.values.
	valuesMisplaced bool
}

func indexFieldErrors(verdict finding.Verdict) fieldErrorIndex {
	var index fieldErrorIndex
	fieldErrors := verdict.Errors()
	if len(fieldErrors) == 0 {
		return index
	}

	index.refused = map[string]bool{}
	index.refusedOrParent = map[string]bool{}
	index.valuesMisplaced = slices.ContainsFunc(fieldErrors, rules.IsMisplacedValues)

	for _, fault := range fieldErrors {
		if fault.Field == "" {
			continue
		}
		index.refused[fault.Field] = true
		for field := range fieldAndParents(fault.Field) {
			index.refusedOrParent[field] = true
		}
	}
	return index
}

// isRepeatedBy reports whether a later finding follows from one of the indexed errors.
func (x fieldErrorIndex) isRepeatedBy(fault finding.Fault) bool {
	isWarning := fault.Severity == finding.Warning

	switch {
	case fault.Code == finding.ObjectInvalid:
		return x.refused[fault.Field]
	case fault.Code == finding.VersionUnavailable:
		return x.refused["spec.version.type"]
	case fault.Code == finding.NotProvided && (isWarning || fault.Preventive):
		// The misplaced values may contain the setting that seems to be missing.
		return x.valuesMisplaced
	case fault.Code == finding.NoRoute && isWarning:
		return x.valuesMisplaced || x.refused[fault.Field]
	case fault.Code == finding.FieldInvalid, fault.Code == finding.RenderFailed:
		return x.isWithinRefusedField(fault.Field)
	case fault.Code == finding.SchemaViolation:
		// The schema reports a parent if the value is derived from several fields, or the field could not be decoded.
		return x.isWithinRefusedField(fault.Field) || x.refusedOrParent[fault.Field]
	default:
		return false
	}
}

// isWithinRefusedField reports whether the field or one of its parents has an error.
func (x fieldErrorIndex) isWithinRefusedField(field string) bool {
	for candidate := range fieldAndParents(field) {
		if x.refused[candidate] {
			return true
		}
	}
	return false
}

// withoutRepeatedRemovals drops the warning that a data store, a certificate or a route is missing, if an error at the
// same field already refuses the edit that removes it.
func withoutRepeatedRemovals(faults []finding.Fault) []finding.Fault {
	removesProvider := map[string]bool{}
	removesRoute := map[string]bool{}
	for _, fault := range faults {
		losesCertificate := fault.Code == finding.NotProvided && fault.Transition
		if (fault.Code == finding.DataDetached || losesCertificate) && fault.Severity == finding.Error {
			removesProvider[fault.Field] = true
		}
		if fault.Code == finding.RouteRemoved && fault.Severity == finding.Error {
			removesRoute[fault.Field] = true
		}
	}

	return slices.DeleteFunc(faults, func(fault finding.Fault) bool {
		// The field "spec" is too broad to show that two findings have the same cause.
		if fault.Severity != finding.Warning || fault.Field == "spec" {
			return false
		}

		repeatsRemovedProvider := fault.Code == finding.NotProvided && removesProvider[fault.Field]
		repeatsRemovedRoute := fault.Code == finding.NoRoute && removesRoute[fault.Field]
		return repeatsRemovedProvider || repeatsRemovedRoute
	})
}

// fieldAndParents yields a field and then its parents: spec.networking.gateway, spec.networking, spec.
func fieldAndParents(field string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(field); end > 0; end = strings.LastIndexAny(field[:end], ".[") {
			if !yield(field[:end]) {
				return
			}
		}
	}
}

func hasCode(faults []finding.Fault, code finding.Code) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool { return fault.Code == code })
}
