package admit

import (
	"iter"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
)

// withoutRepeats returns the faults of a plan that say something new. Where the definition or a
// rule already refuses a structured field, what the chart has to say about the value derived from
// it is the same mistake in other words: at that field, below it, or above it, where a value is
// derived from several fields or the field was left out as unreadable. Where the chart values are
// in the wrong place, they may hold whatever the release seems to miss.
func withoutRepeats(said finding.Verdict, faults []finding.Fault) []finding.Fault {
	refused := map[string]bool{}
	above := map[string]bool{}
	valuesMisplaced := false
	for _, f := range said.Errors() {
		valuesMisplaced = valuesMisplaced || rules.IsMisplacedValues(f)
		refused[f.Field] = f.Field != ""
		for field := range parents(f.Field) {
			above[field] = true
		}
	}

	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		switch {
		case f.Code == finding.ObjectInvalid:
			return refused[f.Field]
		case f.Code == finding.VersionUnavailable:
			return refused["spec.version.type"]
		case f.Severity == finding.Warning && (f.Code == finding.NoRoute || f.Code == finding.NotProvided):
			return valuesMisplaced || (f.Code == finding.NoRoute && refused[f.Field])
		}

		if f.Field == "" ||
			(f.Code != finding.SchemaViolation && f.Code != finding.FieldInvalid && f.Code != finding.RenderFailed) {
			return false
		}

		for field := range parents(f.Field) {
			if refused[field] {
				return true
			}
		}

		return f.Code == finding.SchemaViolation && above[f.Field]
	})
}

// withoutRefusedGaps leaves out the warning that a store or a route is missing where the edit that
// takes it away is refused.
func withoutRefusedGaps(faults []finding.Fault) []finding.Fault {
	detached := map[string]bool{}
	unrouted := map[string]bool{}
	for _, f := range faults {
		if f.Code == finding.DataDetached && f.Severity == finding.Error {
			detached[f.Field] = true
		}
		if f.Code == finding.RouteRemoved && f.Severity == finding.Error {
			unrouted[f.Field] = true
		}
	}

	return slices.DeleteFunc(faults, func(f finding.Fault) bool {
		repeatsDetached := f.Code == finding.NotProvided && detached[f.Field]
		repeatsUnrouted := f.Code == finding.NoRoute && unrouted[f.Field]
		return (repeatsDetached || repeatsUnrouted) && f.Severity == finding.Warning && f.Field != "spec"
	})
}

// parents returns a field and those it lies in: spec.networking.gateway, spec.networking, spec.
func parents(field string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(field); end > 0 && yield(field[:end]); {
			end = strings.LastIndexAny(field[:end], ".[")
		}
	}
}
