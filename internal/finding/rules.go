// Package finding is the verdict every door gives: faults, each at the field the person wrote, with a stable code.
//
// The webhook, the reconciler and the offline CLI print the same Verdict in three forms; none of them
// owns a rule.
package finding

import (
	"cmp"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Severity says whether a fault refuses the object or only warns about it.
type Severity int

const (
	// Error refuses the object.
	Error Severity = iota
	// Warning lets the object pass and is shown to the person who applied it.
	Warning
)

// String returns the word printed by the CLI: "error" or "warning".
func (s Severity) String() string {
	if s == Warning {
		return "warning"
	}
	return "error"
}

// Fault is one thing that is wrong, at the field the person wrote.
type Fault struct {
	// Severity says whether the fault refuses the object.
	Severity Severity
	// Code names the rule. Codes are stable: scripts and dashboards may rely on them.
	Code Code
	// Field is the path the person wrote, such as spec.hostname. Empty means the object as a whole.
	Field string
	// Message says what is expected and what was found, in plain words and without any secret.
	Message string
	// Notes are further facts, one clause each.
	Notes []string
	// Remedy is the first way to resolve the fault, if that is a single clause. RemedyText returns all of them.
	Remedy string
	// Fixes are the ways to resolve the fault that follow the Remedy.
	Fixes []Fix
	// Details say where the fault comes from. They are printed last.
	Details []Detail
	// Others counts the further problems that the finding stands for.
	Others int
	// Source locates the value where a referenced file or object holds it. At sets it together with Field.
	Source values.Source
	// Object is the rendered object that the finding is about, if any.
	Object Object
	// Unchecked is set where the finding says that something was not checked.
	Unchecked Cause
	// Value is a digest of the value at Field, so that Ratchet can tell an old fault from a new one, or Absent. It is
	// never printed.
	Value string
	// Lacking marks a fault of a map that further keys may resolve, such as one of several of which one is needed.
	Lacking bool
	// OfTemplate marks a failed render that no values can resolve.
	OfTemplate bool
	// Reason is that of the API server's answer where the object is refused for this alone; empty for Invalid.
	Reason metav1.StatusReason
	// Transition marks a fault of the change itself, not of the object; it never becomes a warning by age.
	Transition bool
	// Lowered is the reason for which Lower made a warning of an error. WarningReason returns it for printing.
	Lowered string
	// Minor marks a warning that is true, but whose correction would change little or is up to a chart's publisher.
	Minor bool
	// StandIn marks a finding about a release whose chart only imitates the published chart. Text says so.
	StandIn bool

	// The fields below hold what Message and Remedy say in words, so that no code reads those. They are neither masked nor printed.

	// Rule is the Message without the value that it quotes. Only the check against a CRD sets it,
	// and only if it quotes one.
	Rule string
	// Expected is set by the same check.
	Expected Expectation
	// Suggestion is the field of a CRD that an unknown one resembles.
	Suggestion string
	// Template is the template in which a render failed, or that has a duplicate key. Subject names
	// the object with that key, the patch that stops a Kustomize build, or the route of GitLab that
	// is missing, such as "ssh". For ObjectSkipped, Subject is the key of
	// status.skippedObjectsDigest, and is masked and withheld with the Message.
	Template, Subject string
	// OfDefaults and OfDependencies say which part of a chart keeps it from being used: its
	// values.yaml, or a dependency.
	OfDefaults, OfDependencies bool
	// NotServed marks a chart version or Git revision that its server does not have now, but may have had earlier.
	NotServed bool
	// SharedCause is equal for findings that one edit resolves, although their messages start
	// differently. Reports fold them.
	SharedCause string
	// DependsOnInstall marks what Flux refuses only in a release that it installed with server-side apply.
	DependsOnInstall bool
}

// Expectation is the kind of rule that an invalid value breaks. It is empty for the kinds that no code tells apart.
type Expectation string

const (
	// OfType is a type, or the format of a string.
	OfType Expectation = "type"
	// OneOf is an enum with several values.
	OneOf Expectation = "enum"
)

// Absent is the Value of a fault about something that is required and not there at all.
const Absent = "absent"

// Verdict is the ordered list of faults of one object.
type Verdict struct {
	Faults []Fault
	// Unfinished says that a check ran out of time, so that another try may find more.
	Unfinished bool
}

// Add appends faults.
func (v *Verdict) Add(faults ...Fault) { v.Faults = append(v.Faults, faults...) }

// Refused reports whether at least one fault is an error.
func (v Verdict) Refused() bool { return Refused(v.Faults) }

// Refused reports whether at least one finding is an error.
func Refused(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool { return f.Severity == Error })
}

// Errors returns the faults that refuse the object.
func (v Verdict) Errors() []Fault { return v.only(Error) }

// Warnings returns the faults that only warn.
func (v Verdict) Warnings() []Fault { return v.only(Warning) }

func (v Verdict) only(s Severity) []Fault {
	var out []Fault
	for _, f := range v.Faults {
		if f.Severity == s {
			out = append(out, f)
		}
	}
	return out
}

// Sorted returns the verdict in its one canonical order, without duplicates: the same input gives the same bytes,
// whatever order the checks ran in. Errors come first, then fields in order.
func (v Verdict) Sorted() Verdict {
	faults := slices.Clone(v.Faults)
	slices.SortStableFunc(faults, compare)
	return Verdict{Faults: slices.CompactFunc(faults, func(a, b Fault) bool { return compare(a, b) == 0 })}
}

// Equal reports whether two faults are the same in every field.
func (f Fault) Equal(other Fault) bool {
	// The first two comparisons decide most pairs without reflection.
	return f.Field == other.Field && f.Message == other.Message && reflect.DeepEqual(f, other)
}

func compare(a, b Fault) int {
	order := cmp.Or(
		cmp.Compare(a.Severity, b.Severity),
		cmp.Compare(a.Field, b.Field),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Message, b.Message),
	)
	if order != 0 {
		return order
	}
	return cmp.Compare(a.Explanation().Text(), b.Explanation().Text())
}
