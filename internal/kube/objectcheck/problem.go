package objectcheck

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// DroppedByServer is the Note of an unknown field that does not keep its object from being applied.
const DroppedByServer = "the API server drops it"

// Problem is one reason why a cluster refuses, or may refuse, an object. It keeps the field, the rule and the value
// apart, so that a caller can trace the problem to its source before turning it into a finding.
type Problem struct {
	// Severity is finding.Error unless it is set. Use Warn to lower it.
	Severity finding.Severity
	// Code is the code of the resulting finding.
	Code finding.Code
	// Path leads to the field, which may be missing. It is empty for the object as a whole.
	Path values.Path

	// Rule continues a sentence that starts with the field's name, such as "must be a list, not a map".
	Rule string
	// Key replaces Rule in the Identity, and is never printed. The operator stores the identities of errors,
	// so an error whose Rule is reworded keeps the earlier text here.
	Key string
	// Remedy says how to correct the problem. It may be empty.
	Remedy string
	// Fixes lists alternatives to the Remedy.
	Fixes []finding.Fix
	// Found is the offending value. It is empty if the value cannot or must not be printed.
	Found string
	// Note is an optional further fact for the reader.
	Note string

	// Local is true if the value is wrong regardless of the object's other fields.
	Local bool
	// OfKey is true if the last key of Path is wrong, rather than its value.
	OfKey bool
	// Repeated is true if the field identifies a list item, and an earlier item has the same value.
	Repeated bool
	// NeedsString is true if the value has the wrong type, and the field takes a string.
	NeedsString bool
	// Missing is true if the field is absent, or is required and empty.
	Missing bool
	// Unchecked is the cause if the check itself failed.
	Unchecked finding.Cause
	// Lowered is the reason why Warn turned the error into a warning.
	Lowered string
	// Minor marks a warning whose correction would change little, or is up to a chart's publisher.
	Minor bool
	// DependsOnInstall is true if Flux refuses the object only in a release that it installed with server-side apply.
	DependsOnInstall bool

	// Expected says whether the value has the wrong type or is not in an enum. It is empty for other rules.
	Expected finding.Expectation
	// Allowed lists the values of the enum, if a CRD defines it.
	Allowed []string
	// Suggestion is the known field that an unknown field resembles.
	Suggestion string
}

// Message returns the violated rule and the offending value, without the field's name, the note and the fixes.
func (p Problem) Message() string {
	if p.Found == "" {
		return p.Rule
	}
	return p.Rule + " (found " + p.Found + ")"
}

// Warn turns an error into a warning. The reason replaces the Note, unless the Rule already states it.
// A problem that is not an error is returned unchanged.
func (p Problem) Warn(reason string) Problem {
	if p.Severity != finding.Error {
		return p
	}

	// Fault.Lower is the one place that lowers severities, so the result is copied from there.
	lowered := finding.Fault{Message: p.Rule}.Lower(finding.Because(reason))
	p.Severity = lowered.Severity
	p.Lowered = lowered.Lowered
	p.DependsOnInstall = false
	if len(lowered.Notes) > 0 {
		p.Note = reason
	}
	return p
}

// Identity returns a digest by which the same problem is recognized in another render of a chart.
// It leaves out list indexes, the remedy, and the object's name, which often contains a hash.
func (p Problem) Identity(obj *unstructured.Unstructured) string {
	value, exists := values.Lookup(obj.Object, p.Path)
	if !exists || !values.IsScalar(value) || value == obj.GetName() {
		value = nil
	}

	isListIndex := func(key string) bool { return strings.Trim(key, "0123456789") == "" }
	pathWithoutIndexes := slices.DeleteFunc(slices.Clone(p.Path), isListIndex)

	return values.Digest(map[string]any{
		"kind":  obj.GetKind(),
		"field": pathWithoutIndexes.String(),
		"rule":  cmp.Or(p.Key, p.Rule),
		"value": value,
	})
}

// Fault converts the problem to a finding that points at the field in the object itself.
func (p Problem) Fault(obj *unstructured.Unstructured) finding.Fault {
	fault := finding.Fault{
		Severity:         p.Severity,
		Code:             p.Code,
		Field:            p.Path.String(),
		Message:          p.Message(),
		Remedy:           p.Remedy,
		Value:            p.Identity(obj),
		Unchecked:        p.Unchecked,
		Lowered:          p.Lowered,
		Minor:            p.Minor,
		DependsOnInstall: p.DependsOnInstall,
	}
	return fault.WithNote(p.Note).WithFix(p.Fixes...)
}

// checkFailedProblem returns the warning for an object that could not be validated.
func checkFailedProblem(cause finding.Cause, detail string) Problem {
	return Problem{
		Severity:  finding.Warning,
		Code:      finding.CheckFailed,
		Rule:      "was not validated: " + detail,
		Unchecked: cause,
	}
}

// problemFromError converts a validation error of Kubernetes to a Problem.
func problemFromError(obj *unstructured.Unstructured, err *field.Error) Problem {
	path := locateError(obj, err)
	_, exists := values.Lookup(obj.Object, path)
	problem := Problem{
		Code:     finding.FieldInvalid,
		Path:     path,
		Missing:  !exists || err.Type == field.ErrorTypeRequired,
		OfKey:    len(path) > 0 && err.BadValue == lastKey(path),
		Expected: expectationOf(err),
	}
	if !problem.OfKey {
		problem.Found = printableValue(obj, path)
	}

	detail := definition.Explain(err.Detail)
	summary := "is invalid"
	switch err.Type {
	case field.ErrorTypeInternal:
		return checkFailedProblem("validation failed", "Kubernetes' validation fails on it")
	case field.ErrorTypeRequired:
		summary = "is required"
	case field.ErrorTypeForbidden:
		summary = "is forbidden"
	case field.ErrorTypeDuplicate:
		summary = "is a duplicate"
	case field.ErrorTypeNotFound:
		summary = "names something that the object does not define"
	case field.ErrorTypeNotSupported:
		detail = strings.Replace(err.Detail, "supported values:", "must be one of", 1)
		problem.Local = true
	case field.ErrorTypeTooLong,
		field.ErrorTypeTooMany,
		field.ErrorTypeTooFew,
		field.ErrorTypeTooShort,
		field.ErrorTypeTypeInvalid,
		field.ErrorTypeInvalid:
		// These phrases indicate a pattern or a fixed bound, on which other fields have no influence.
		problem.Local = containsAny(err.Detail, "regex used", "must be between", "more than", "equal to 0")
	}

	problem.Rule = formatRule(summary, detail)
	return problem
}

// locateError returns the path of the field that the user has to edit to correct an error.
func locateError(obj *unstructured.Unstructured, err *field.Error) values.Path {
	path := manifestPath(obj.Object, err.Field)
	path = narrowToEntry(obj.Object, path, err.BadValue, err.Detail)

	// The API server copies the name of a Job into a label, and reports the label.
	if obj.GetKind() == "Job" && err.BadValue == obj.GetName() && strings.Contains(err.Field, "labels") {
		path = values.Path{"metadata", "name"}
	}
	// Workloads report an unknown type at its parent. The suffix matches both "strategy" and "updateStrategy".
	if err.Type == field.ErrorTypeNotSupported && strings.HasSuffix(err.Field, "trategy") {
		path = append(path, "type")
	}
	return path
}

// formatRule returns a text that can follow a field's name. A detail such as "must be one of ..." already can.
// Any other detail is introduced by the summary, such as "is invalid".
func formatRule(summary, detail string) string {
	firstWord, _, _ := strings.Cut(detail, " ")
	if firstWord == "must" || firstWord == "may" || firstWord == "cannot" {
		return detail
	}
	return strings.TrimSuffix(summary+": "+detail, ": ")
}

// expectationOf returns finding.OneOf for an error about an enum, and "" for any other error.
// Kubernetes has an error type for enums, but some of its validators use only words.
func expectationOf(err *field.Error) finding.Expectation {
	hasEnumType := err.Type == field.ErrorTypeNotSupported && strings.HasPrefix(err.Detail, "supported values:")
	hasEnumText := strings.HasPrefix(err.Detail, "must be one of") || strings.HasPrefix(err.Detail, "should be one of")
	if hasEnumType || hasEnumText {
		return finding.OneOf
	}
	return ""
}

// printableValue formats the scalar at a path for a message. It returns "" if there is no such value, or if the
// value may be a secret. The data of Secrets and ConfigMaps and the values of environment variables are never shown.
func printableValue(obj *unstructured.Unstructured, path values.Path) string {
	value, exists := values.Lookup(obj.Object, path)
	if !exists || !values.IsScalar(value) || value == "" || value == nil {
		return ""
	}

	isData := path[0] == "data" || path[0] == "stringData" || path[0] == "binaryData"
	if isData || lastKey(path) == "value" {
		return ""
	}

	if text, ok := value.(string); ok {
		value = values.WithoutCredentials(text)
	}
	// The mask alone would tell the reader nothing.
	return strings.TrimPrefix(values.Masked(path, value), "[masked]")
}

func containsAny(text string, substrings ...string) bool {
	return slices.ContainsFunc(substrings, func(substring string) bool { return strings.Contains(text, substring) })
}

// sortAndDeduplicate drops repeated problems with the same field and code, and returns the errors before the warnings.
func sortAndDeduplicate(problems []Problem) []Problem {
	// Within a field, errors sort first, so an error is kept rather than a warning.
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(slices.Compare(a.Path, b.Path), cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Rule, b.Rule))
	})
	problems = slices.CompactFunc(problems, func(a, b Problem) bool {
		return slices.Equal(a.Path, b.Path) && a.Code == b.Code
	})

	slices.SortStableFunc(problems, func(a, b Problem) int { return cmp.Compare(a.Severity, b.Severity) })
	return problems
}
